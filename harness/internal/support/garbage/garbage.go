// Package garbage tunes the garbage collector for simulations. They keep little, but allocate much. By default Go
// collects whenever the heap has doubled, which is hundreds of times a second for a small one.
package garbage

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

const (
	// allowance is how many bytes of garbage may pile up in addition to Go's default.
	allowance = 48 << 20
	// smallestHeap limits the percentage, because it also applies if the heap has grown by the next collection.
	smallestHeap = 12 << 20
)

// Allow lets more garbage pile up between two collections, for the rest of the process. It does nothing if the user has
// set GOGC.
var Allow = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		adjust(struct{}{})
	}
})

// adjust sets the collector's percentage for the present heap, and runs again after the next collection.
func adjust(struct{}) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(percent(live[0].Value.Uint64()))
	runtime.AddCleanup(new(*byte), adjust, struct{}{})
}

func percent(live uint64) int { return int(100 + 100*allowance/max(live, smallestHeap)) }
