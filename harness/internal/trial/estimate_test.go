package trial

import (
	"math"
	"testing"
)

func TestEstimate(t *testing.T) {
	for free, want := range map[int]float64{1: 12.706, 6: 2.447, 9: 2.262, 29: 2.045, 120: 1.980} {
		if got := student(free); math.Abs(got-want) > 0.003 {
			t.Errorf("student(%d) = %.4f, want %.3f", free, got, want)
		}
	}
	e := Mean([]float64{1, 2, math.NaN(), 3})
	if e.Runs != 3 || e.Mean != 2 || math.Abs(e.Half-4.303/math.Sqrt(3)) > 0.001 {
		t.Errorf("estimate of 1, 2, 3: %+v", e)
	}
	if one := Mean([]float64{5}); one.Mean != 5 || !math.IsNaN(one.Half) {
		t.Errorf("one run: %+v", one)
	}
}

func TestEstimateForPeople(t *testing.T) {
	for want, values := range map[string][]float64{
		"none": {math.NaN()}, "5": {5}, "0": {0, 0}, "2 ± 2.5 (not in 1 of 4)": {1, 2, math.NaN(), 3},
		"unknown (not in 1 of 3)": {1, 2, math.Inf(1)}, "2000 ± 2500": {1000, 2000, 3000},
	} {
		if got := Mean(values).String(); got != want {
			t.Errorf("%v: %q, want %q", values, got, want)
		}
	}
}
