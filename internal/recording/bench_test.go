package recording_test

import (
	"io"
	"testing"

	"gossiprpc/internal/recording"
	"gossiprpc/internal/testfile"
)

// BenchmarkRecording reads the record of a node in a cluster of eight, and writes it again.
func BenchmarkRecording(b *testing.B) {
	runs := testfile.Unzip(b, "../../harness/internal/replay/testdata/feff13d.zip")
	file := testfile.Read(b, runs+"/feff13d/single-rr-8/records/node1-1.rec")
	all, _, err := read(file)
	if err != nil {
		b.Fatal(err)
	}
	b.Run("read", func(b *testing.B) {
		b.ReportAllocs()
		b.SetBytes(int64(len(file)))
		for b.Loop() {
			if again, _, err := read(file); err != nil || len(again) != len(all) {
				b.Fatal(err)
			}
		}
	})
	b.Run("write", func(b *testing.B) {
		b.ReportAllocs()
		b.SetBytes(int64(len(file)))
		for b.Loop() {
			r := recording.Wrap(&parrot{}, io.Discard, header(), 0)
			for _, e := range all {
				e.Feed(r)
			}
			r.End("")
		}
	})
}
