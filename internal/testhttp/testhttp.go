// Package testhttp makes HTTP requests for tests. An error ends the test.
package testhttp

import (
	"context"
	"io"
	"net/http"
	"testing"
)

// Request returns a request for a client. The body may be nil.
func Request(tb testing.TB, ctx context.Context, method, url string, body io.Reader) *http.Request {
	tb.Helper()
	r, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		tb.Fatal(err)
	}
	return r
}

// Do sends a request with the default client. The response's body is closed when the test ends.
func Do(tb testing.TB, r *http.Request) *http.Response {
	tb.Helper()
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = answer.Body.Close() })
	return answer
}

// Get returns the response to a GET request.
func Get(tb testing.TB, url string) *http.Response {
	tb.Helper()
	return Do(tb, Request(tb, tb.Context(), http.MethodGet, url, nil))
}

// Body reads the rest of a response.
func Body(tb testing.TB, answer *http.Response) string {
	tb.Helper()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		tb.Fatal(err)
	}
	return string(text)
}
