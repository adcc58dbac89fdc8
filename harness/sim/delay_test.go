package sim

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

func TestParseDelay(t *testing.T) {
	for text, mean := range map[string]float64{
		"5ms": 5, "uniform:10ms:30ms": 20, "exponential:1ms:20ms": 20, "lognormal:1ms:11ms:1": 17.49,
	} {
		d, err := ParseDelay(text)
		const draws = 20_000
		r, sum := rand.New(rand.NewPCG(1, 1)), 0.0
		for range draws {
			sum += float64(d.draw(r)) / float64(time.Millisecond)
		}
		if err != nil || math.Abs(d.Mean().Seconds()*1000-mean) > 0.01 || math.Abs(sum/draws-mean) > 0.03*mean {
			t.Errorf("%s: %v, mean %v, drawn %v ms; want %v ms", text, err, d.Mean(), sum/draws, mean)
		}
	}
	for _, text := range []string{
		"", "2s", "-1ms", "5", "uniform", "uniform:1ms", "uniform:2ms:1ms", "normal:1ms:2ms", "lognormal:1ms:2ms",
		"lognormal:1ms:2ms:NaN", "lognormal:1ms:2ms:4", "exponential:1ms:2ms:1",
	} {
		if d, err := ParseDelay(text); err == nil {
			t.Errorf("%q gives %+v, want an error", text, d)
		}
	}
}
