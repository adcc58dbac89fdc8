package xmlrpc

import (
	"errors"
	"fmt"
)

// Default limits for documents from other processes.
const (
	DefaultMaxBody  = 16 << 20 // bytes, before and after decompression
	DefaultMaxDepth = 64       // nesting depth of arrays and structs
	maxMethodName   = 255      // bytes
	maxDeclaration  = 256      // bytes of the XML declaration
	maxTag          = 4 << 10  // bytes of a tag with its attributes

	// A decoded value takes about 130 bytes even if its text is short, so the number of values has
	// its own limit. With it, a call of maximum size takes a small multiple of the body limit. An
	// answer can just hold a suspect matrix of 724 nodes.
	defaultServerElements = 1 << 18
	defaultClientElements = 1 << 19
)

// ErrLimit is wrapped by every error about a document that is too large, too deep or has too many
// values.
var ErrLimit = errors.New("limit exceeded")

// Limits bound the contents of a document.
type Limits struct {
	MaxDepth    int // nesting depth of arrays and structs
	MaxElements int // total number of values
}

// DefaultLimits returns the limits in DefaultServerOptions.
func DefaultLimits() Limits {
	return Limits{MaxDepth: DefaultMaxDepth, MaxElements: defaultServerElements}
}

func checkBounds(who string, body int64, l Limits) error {
	if body < 1 {
		return fmt.Errorf("%s option MaxBody is %d, want at least 1 byte", who, body)
	}
	if l.MaxDepth < 1 || l.MaxDepth > 10_000 {
		return fmt.Errorf("%s option MaxDepth is %d, want 1 to 10000", who, l.MaxDepth)
	}
	if l.MaxElements < 1 {
		return fmt.Errorf("%s option MaxElements is %d, want at least 1", who, l.MaxElements)
	}
	return nil
}
