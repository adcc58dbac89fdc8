package command_test

import (
	"strings"
	"testing"

	"gossiprpc/internal/command"
)

func TestServerAddress(t *testing.T) {
	for text, want := range map[string]string{
		"monitor-node:8000": "monitor-node:8000", "http://monitor-node:8000": "monitor-node:8000",
		" HTTP://10.0.0.1:8000/ ": "10.0.0.1:8000", "http://10.0.0.1:8000/RPC2": "10.0.0.1:8000",
		"http://[0::1]:8000/RPC2": "[::1]:8000",
	} {
		if got, err := command.ServerAddress(text); err != nil || string(got) != want {
			t.Errorf("%q: %q, %v, want %q", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"https://monitor-node:8000":     "without https://; a key or --tls-cert switches TLS on",
		"http://monitor-node":           "want name:port",
		"http://monitor-node:8000/page": `port "8000/page"`,
		"::1:8000":                      "want [::1]:8000",
		"":                              "want name:port",
	} {
		if got, err := command.ServerAddress(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %q, %v, want an error with %q", text, got, err, want)
		}
	}
}

func TestCheckListen(t *testing.T) {
	for text, want := range map[string]string{
		":8080": "", "localhost:8080": "", "[::1]:8080": "",
		"8080":                   "did you mean :8080?",
		"http://localhost:8080/": "did you mean localhost:8080?",
		"localhost":              "want HOST:PORT, or :PORT for all addresses",
		"::1:8080":               "did you mean [::1]:8080?",
		":::8080":                "did you mean [::]:8080?",
		":http":                  `port "http" is not a number`,
		":0":                     "port 0, want 1 to 65535",
	} {
		err := command.CheckListen(text)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}
