package figures

import (
	"bytes"
	"encoding/csv"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"time"

	"gossiprpc/harness/sim"
)

var detectionHead = []string{
	"protocol", "freshness", "nodes", "loss", "heartbeat_s", "gossip_s", "fail_s", "seed", "warm_s",
	"first_verdict_s", "verdict_s", "observers_mean_s", "observers_missed", "wrongly_suspected_pairs",
}

func detectionRow(r Measurement) []string {
	death := r.death()
	mean, missed := r.observersTime()
	return []string{
		r.Protocol.Name, r.Freshness.String(), strconv.Itoa(r.Nodes), Number(r.Loss),
		seconds(r.Timing.Heartbeat), seconds(r.Timing.Gossip), seconds(r.Timing.Fail),
		strconv.FormatUint(r.Seed, 10), seconds(r.Warm),
		seconds(death.Verdict), seconds(death.Final), Number(mean),
		strconv.Itoa(missed), strconv.Itoa(r.Suspects),
	}
}

// seconds formats d in seconds, and sim.None as an empty text.
func seconds(d time.Duration) string {
	if d == sim.None {
		return ""
	}
	return Number(d.Seconds())
}

// Number formats v with six digits, and NaN and infinity as an empty text.
func Number(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return ""
	}
	return strconv.FormatFloat(v, 'g', 6, 64)
}

// writeRows writes lines of CSV.
func writeRows(out io.Writer, rows ...[]string) error {
	return csv.NewWriter(out).WriteAll(rows)
}

// WriteTable writes a CSV file.
func WriteTable(path string, head []string, rows [][]string) error {
	var text bytes.Buffer
	if err := writeRows(&text, slices.Concat([][]string{head}, rows)...); err != nil {
		return err
	}
	return os.WriteFile(path, text.Bytes(), 0o644)
}
