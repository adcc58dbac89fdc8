//nolint:revive // these functions only keep released names
package settings

import (
	"io"
	"strings"
)

// Deprecated: Use [Input.Plan].
func Read(target string, environ []string, arguments ...string) (Values, error) {
	in := From(environ)
	for _, pair := range arguments {
		as, text, _ := strings.Cut(pair, "=")
		in = in.With(as, text)
	}
	return in.Plan(target)
}

// Deprecated: Use [Input.WithFlags].
func Given(flags any) []string { return Input{}.WithFlags(flags).Typed() }

// Deprecated: Use [Values.Note].
func (v Values) Refuse(out io.Writer, unused Reasons) error { return v.Note(out, unused) }
