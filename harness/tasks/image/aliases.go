// Package image keeps a released import path. Its code is in harness/internal/backend/image.
//
// Deprecated: It is a part of the harness, and gets no new names.
package image

import (
	"context"
	"io"
	"time"

	moved "gossiprpc/harness/internal/backend/image"
)

// MaxAdded is [moved.MaxAdded].
const MaxAdded = moved.MaxAdded

// ErrForeign is [moved.ErrForeign].
var ErrForeign = moved.ErrForeign

// ErrBuild is [moved.ErrBuild].
var ErrBuild = moved.ErrBuild

// ErrNoEngine is [moved.ErrNoEngine].
var ErrNoEngine = moved.ErrNoEngine

// Sources is [moved.Sources].
var Sources = moved.Sources

// ErrMissing is [moved.ErrMissing].
var ErrMissing = moved.ErrMissing

// Recipe is [moved.Recipe].
type Recipe = moved.Recipe

// Provide calls [moved.Provide].
func Provide(ctx context.Context, out io.Writer, wanted, base string, packages []string) (string, error) {
	return moved.Provide(ctx, out, wanted, base, packages)
}

// Ask calls [moved.Ask].
func Ask(ctx context.Context, image, command string) (string, error) {
	return moved.Ask(ctx, image, command)
}

// Current calls [moved.Current].
func Current(ctx context.Context, o Recipe) error {
	return moved.Current(ctx, o)
}

// WarnUnmatched calls [moved.WarnUnmatched].
func WarnUnmatched(ctx context.Context, o Recipe) {
	moved.WarnUnmatched(ctx, o)
}

// Extended calls [moved.Extended].
func Extended(ctx context.Context, out io.Writer, base string) (tag string, err error) {
	return moved.Extended(ctx, out, base)
}

// Build calls [moved.Build].
func Build(ctx context.Context, o Recipe) error {
	return moved.Build(ctx, o)
}

// Added calls [moved.Added].
func Added(ctx context.Context, tag, base string) (int64, error) {
	return moved.Added(ctx, tag, base)
}

// Source calls [moved.Source].
func Source(dir string) (string, error) {
	return moved.Source(dir)
}

// Older calls [moved.Older].
func Older(dir string, labels map[string]string, built time.Time) (bool, error) {
	return moved.Older(dir, labels, built)
}

// Stale calls [moved.Stale].
func Stale(ctx context.Context, dir, tag string) (bool, error) {
	return moved.Stale(ctx, dir, tag)
}
