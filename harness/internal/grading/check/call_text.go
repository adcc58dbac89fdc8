package check

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/xmlrpc"
)

// read returns the method of a call, and the call as people read it. The method is empty if the document
// is not a call.
func (s *stepEnvironment) read(document []byte) (method, text string) {
	method, args, err := xmlrpc.ParseCall(document, xmlrpc.DefaultLimits())
	if err != nil {
		return "", fmt.Sprintf("%q", cut(string(document), 200))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	names := map[string]string{string(s.address): judge.Node}
	for a, name := range s.servers {
		names[string(a)] = name
	}
	parts := make([]string, len(args))
	for i, v := range args {
		parts[i] = show(v, names)
	}
	return printable(method), fmt.Sprintf("%s(%s)", printable(method), strings.Join(parts, ", "))
}

// show returns a value as people read it. Addresses in names are replaced.
func show(v xmlrpc.Value, names map[string]string) string {
	switch v.Kind {
	case xmlrpc.Int:
		return strconv.FormatInt(v.Int, 10)
	case xmlrpc.Bool:
		return strconv.FormatBool(v.Int != 0)
	case xmlrpc.Double:
		return strconv.FormatFloat(v.Float, 'g', -1, 64)
	case xmlrpc.String, xmlrpc.DateTime:
		return cmp.Or(names[v.Str], strconv.QuoteToGraphic(cut(v.Str, 80)))
	case xmlrpc.Array:
		items := make([]string, len(v.Items))
		for i, item := range v.Items {
			items[i] = show(item, names)
		}
		return "[" + strings.Join(items, ", ") + "]"
	case xmlrpc.Struct:
		members := make([]string, len(v.Members))
		for i, m := range v.Members {
			members[i] = cmp.Or(names[m.Name], printable(m.Name)) + ": " + show(m.Value, names)
		}
		return "{" + strings.Join(members, ", ") + "}"
	}
	return v.Kind.String()
}

// cut shortens a text in the middle.
func cut(text string, most int) string {
	runes := []rune(text)
	if len(runes) <= most {
		return text
	}
	return string(runes[:most*2/3]) + " ... " + string(runes[len(runes)-most/3:])
}

// printable replaces characters that would control a terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return '?'
	}, text)
}

// line is a recorded message as people read it.
func line(m judge.Message, text string, most int) string {
	l := fmt.Sprintf("%6.2f s  %s -> %s  %s", m.At.Seconds(), m.From, m.To, cut(text, most))
	if m.Lost {
		l += "  (not answered)"
	}
	if m.Returned != "" {
		l += "  returns " + cut(m.Returned, most)
	}
	if m.Refused != "" {
		l += "  fails: " + cut(printable(m.Refused), most)
	}
	return l
}
