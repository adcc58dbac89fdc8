// Package property is imported by property tests for its side effects.
//
// The tests have a fixed seed, so a commit always has the same result. Only go tool mage test:all draws fresh seeds. A
// failure names the -rapid.seed that repeats it.
//
// A failing property writes no file to testdata, where other tests would take the file for one of theirs. With
// -rapid.nofailfile=false the files are written all the same.
package property

import (
	"errors"
	"flag"
	"os"

	_ "pgregory.net/rapid" // registers its flags

	"gossiprpc/internal/needs"
)

func init() {
	err := flag.Set("rapid.nofailfile", "true")
	if os.Getenv(needs.All) == "" && os.Getenv("RAPID_SEED") == "" {
		err = errors.Join(err, flag.Set("rapid.seed", "1"))
	}
	if err != nil {
		panic(err)
	}
}
