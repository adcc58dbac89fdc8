package sim

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"
)

// Shape is a family of delay distributions.
type Shape string

// The shapes, and the meaning of Low, High and Sigma of a [Delay] in each.
const (
	Constant    Shape = "constant"    // always Low
	Uniform     Shape = "uniform"     // from Low to High
	Exponential Shape = "exponential" // at least Low, with mean High
	LogNormal   Shape = "lognormal"   // Low plus a log-normal part with median High-Low and parameter Sigma
)

// Delay is a distribution of one-way delays. The zero value is no delay.
type Delay struct {
	Shape     Shape         `json:"shape"`
	Low, High time.Duration // see Shape
	Sigma     float64       // see Shape
}

// DefaultDelay returns the delay of a quiet local network: 1 ms each way.
func DefaultDelay() Delay { return Delay{Shape: Constant, Low: time.Millisecond} }

// DelayForms lists the texts that [ParseDelay] reads.
const DelayForms = "a duration, 0s to 1s, or uniform:LOW:HIGH, exponential:LOW:MEAN or lognormal:LOW:MEDIAN:SIGMA " +
	"with such durations and a sigma of 0 to 3"

// ParseDelay reads a delay such as "5ms", "uniform:1ms:50ms" or "lognormal:1ms:20ms:0.5".
func ParseDelay(text string) (Delay, error) {
	parts := strings.Split(text, ":")
	if len(parts) == 1 {
		parts = []string{string(Constant), text}
	}
	d := Delay{Shape: Shape(parts[0])}
	ok := len(parts) == map[Shape]int{Constant: 2, Uniform: 3, Exponential: 3, LogNormal: 4}[d.Shape]
	parts = append(parts, "0", "0")
	low, errLow := time.ParseDuration(parts[1])
	high, errHigh := time.ParseDuration(parts[2])
	sigma, errSigma := strconv.ParseFloat(parts[3], 64)
	d.Low, d.High, d.Sigma = low, high, sigma
	if !ok || cmp.Or(errLow, errHigh, errSigma, d.validate()) != nil || max(low, high) > time.Second || !(sigma <= 3) {
		return Delay{}, fmt.Errorf("delay %q: want %s", text, DelayForms)
	}
	return d, nil
}

// Mean returns the mean delay.
func (d Delay) Mean() time.Duration {
	share := map[Shape]float64{Uniform: 0.5, Exponential: 1, LogNormal: math.Exp(d.Sigma * d.Sigma / 2)}[d.Shape]
	return d.Low + time.Duration(share*float64(d.High-d.Low))
}

func (d Delay) draw(r *rand.Rand) int64 {
	low, rest := int64(d.Low), float64(d.High-d.Low)
	switch d.Shape {
	case Uniform:
		return low + int64(r.Float64()*rest)
	case Exponential:
		return low + int64(r.ExpFloat64()*rest)
	case LogNormal:
		return low + int64(math.Exp(r.NormFloat64()*d.Sigma)*rest)
	}
	return low
}

func (d Delay) validate() error {
	switch d.Shape {
	case "", Constant:
		if d.Low < 0 {
			return fmt.Errorf("delay %v: want 0 or more", d.Low)
		}
		return nil
	case Uniform, Exponential, LogNormal:
		if d.Low < 0 || d.High < d.Low || d.Sigma < 0 {
			return fmt.Errorf("delay %s from %v to %v, sigma %g: want 0 <= low <= high, and sigma 0 or more", d.Shape, d.Low, d.High, d.Sigma)
		}
		return nil
	}
	return fmt.Errorf("delay shape %q: want %s, %s, %s or %s", d.Shape, Constant, Uniform, Exponential, LogNormal)
}

// CheckDelay returns an error if the mean delay of the network is too long for the timeouts of the nodes' calls.
func (c *worldCluster) CheckDelay() error {
	const trips = 4 // one round trip to connect, and one for the call
	w := c.world
	peer, monitor := w.peerTimeout.Round(time.Millisecond), w.monitorTimeout.Round(time.Millisecond)
	toPeer := peer > 0 && trips*w.peers.Delay.Mean() >= peer
	toMonitor := monitor > 0 && trips*w.servers.Delay.Mean() >= monitor
	delay, timeouts := w.peers.Delay.Mean(), fmt.Sprint("calls between nodes time out after ", peer)
	switch {
	case toPeer && toMonitor:
		timeouts += fmt.Sprint(", and calls to the monitor after ", monitor)
	case toMonitor:
		delay, timeouts = w.servers.Delay.Mean(), fmt.Sprint("calls to the monitor time out after ", monitor)
	case !toPeer:
		return nil
	}
	delay = delay.Round(time.Millisecond)
	return fmt.Errorf("the delay of %v is too long: a call on a new connection takes two round trips (%v), but %s; "+
		"shorten the delay, or lengthen the gossip interval and T_fail", delay, trips*delay, timeouts)
}
