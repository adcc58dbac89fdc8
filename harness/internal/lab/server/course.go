package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
)

// CourseAddress is where the course is usually served. Browsers keep a student's progress by address, so
// it should be the same each time.
const CourseAddress = "127.0.0.1:8642"

// Course serves the [Site], which opens with the course, until ctx ends. If the loopback address wanted is
// taken, it uses a free port. ready receives the page's address.
func Course(ctx context.Context, wanted string, ready func(address string)) (err error) {
	dir, err := os.MkdirTemp("", "course")
	if err != nil {
		return fmt.Errorf("course: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := Site(ctx, dir); err != nil {
		return err
	}
	return serveAt(ctx, wanted, http.FileServer(http.Dir(dir)), ready)
}
