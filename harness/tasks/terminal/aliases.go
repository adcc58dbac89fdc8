// Package terminal keeps a released import path. Its code is in harness/internal/support/terminal.
//
// Deprecated: It is a part of the harness, and gets no new names.
package terminal

import (
	"io"

	moved "gossiprpc/harness/internal/support/terminal"
)

// Plain is [moved.Plain].
const Plain = moved.Plain

// Good is [moved.Good].
const Good = moved.Good

// Bad is [moved.Bad].
const Bad = moved.Bad

// Unsure is [moved.Unsure].
const Unsure = moved.Unsure

// Faint is [moved.Faint].
const Faint = moved.Faint

// Screen is [moved.Screen].
type Screen = moved.Screen

// Colour is [moved.Colour].
type Colour = moved.Colour

// Column is [moved.Column].
type Column = moved.Column

// Table is [moved.Table].
type Table = moved.Table

// On calls [moved.On].
func On(out io.Writer) *Screen {
	return moved.On(out)
}

// Titled calls [moved.Titled].
func Titled(titles ...string) (columns []Column) {
	return moved.Titled(titles...)
}

// BadIf calls [moved.BadIf].
func BadIf(word string) func(int, string) Colour {
	return moved.BadIf(word)
}
