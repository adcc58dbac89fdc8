package detectorcheck

import (
	"errors"
	"log"
	"os"
	"sync"
)

var silence sync.Mutex

// Silently calls do, and discards what a detector prints meanwhile with packages fmt and log. Users then see the
// lines of their own run only, and not those of an examination or a replay. Writers that exist already still work.
func Silently(do func() error) error {
	silence.Lock()
	defer silence.Unlock()
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	stdout, stderr, logged := os.Stdout, os.Stderr, log.Writer()
	os.Stdout, os.Stderr = null, null
	log.SetOutput(null)
	err = do()
	os.Stdout, os.Stderr = stdout, stderr
	log.SetOutput(logged)
	return errors.Join(err, null.Close())
}
