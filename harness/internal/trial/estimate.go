package trial

import (
	"fmt"
	"math"
	"slices"

	"gossiprpc/harness/history"
)

// Estimate is a mean over independent runs, and half the width of its 95 % confidence interval by
// Student's t-distribution. With one run there is no interval, and Half is NaN. If a run has ended before its
// time was known, there is no mean either, because the other runs are the quick ones.
type Estimate struct {
	Runs, Without int // runs with a value, and without one
	Late          int // runs among the latter that ended too early
	Mean, Half    float64
	Low, High     float64 // least and greatest value
	Above         float64 // with late runs: the mean is more than this; NaN: not known
}

// Mean returns the estimate of values. NaN stands for a run without a value, and infinity for a late one.
func Mean(values []float64) Estimate {
	shown := slices.DeleteFunc(slices.Clone(values), math.IsNaN)
	known, none := slices.DeleteFunc(slices.Clone(shown), func(v float64) bool { return math.IsInf(v, 0) }), math.NaN()
	e := Estimate{len(known), len(values) - len(known), len(shown) - len(known), none, none, none, none, none}
	if e.Runs == 0 || e.Late > 0 {
		return e
	}
	var sum, squares float64
	for _, v := range known {
		sum += v
	}
	e.Mean, e.Low, e.High = sum/float64(e.Runs), slices.Min(known), slices.Max(known)
	for _, v := range known {
		squares += (v - e.Mean) * (v - e.Mean)
	}
	if free := e.Runs - 1; free > 0 {
		e.Half = student(free) * math.Sqrt(squares/float64(free)/float64(e.Runs))
	}
	return e
}

// student returns the 97.5 % quantile of Student's t-distribution. The values for few degrees of
// freedom are exact. The others are from Hill's expansion about the normal distribution (Abramowitz
// and Stegun, 26.7.5).
func student(free int) float64 {
	exact := []float64{12.706, 4.303, 3.182, 2.776, 2.571}
	if free <= len(exact) {
		return exact[free-1]
	}
	const z = 1.959964
	n := float64(free)
	return z + (z*z*z+z)/(4*n) + (5*math.Pow(z, 5)+16*z*z*z+3*z)/(96*n*n) +
		(3*math.Pow(z, 7)+19*math.Pow(z, 5)+17*z*z*z-15*z)/(384*n*n*n)
}

// String returns the estimate for people. It has an interval unless that is below the mean's last digit, and says
// how many runs have no value.
func (e Estimate) String() string {
	switch {
	case e.Late > 0 && math.IsNaN(e.Above):
		return "unknown" + e.Gaps()
	case e.Late > 0 && e.Runs == 0:
		return "more than " + history.Format(e.Above)
	case e.Late > 0:
		return "more than " + history.Format(e.Above) + e.Gaps()
	case e.Runs == 0:
		return "none"
	}
	text := history.Format(e.Mean)
	if e.Half > 5e-4*math.Abs(e.Mean) {
		text += " ± " + history.Format(twoDigits(e.Half))
	}
	return text + e.Gaps()
}

// Gaps says how many runs have no value, if any.
func (e Estimate) Gaps() string {
	if e.Without == 0 {
		return ""
	}
	return fmt.Sprintf(" (not in %d of %d)", e.Without, e.Without+e.Runs)
}

func twoDigits(v float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(v))-1)
	return math.Round(v/unit) * unit
}
