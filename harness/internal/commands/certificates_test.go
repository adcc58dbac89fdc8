package commands

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLabCA(t *testing.T) {
	dir := t.TempDir()
	var out strings.Builder
	if err := LabCA(&out, dir, "node1, node2 10.0.0.7"); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"ca.pem", "node1.pem", "node2-key.pem", "10.0.0.7.pem"} {
		if _, err := os.Stat(filepath.Join(dir, file)); err != nil {
			t.Error(err)
		}
	}
	if want := "--tls-cert " + filepath.Join(dir, "node1.pem") + " --tls-key "; !strings.Contains(out.String(), want) {
		t.Errorf("%q lacks %q", out.String(), want)
	}
	for names, want := range map[string]string{
		" ,": "no names", "no/de": "want letters", "ca": "other than ca",
		"[fd00::1]:5000": `"[fd00::1]:5000" holds a port`, "fe80::1%eth0": `"fe80::1%eth0"`,
	} {
		if err := LabCA(&out, dir, names); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", names, err, want)
		}
	}
}

func TestLabCAForIPv6(t *testing.T) {
	for _, host := range []string{"fd00::7", "[fd00::7]"} {
		var out strings.Builder
		if err := LabCA(&out, t.TempDir(), host); err != nil || !strings.Contains(out.String(), "fd00__7-key.pem") {
			t.Errorf("%s: %v\n%s", host, err, &out)
		}
	}
}

// LabCA keeps the CA that a folder has, so its message must not count the days from now.
func TestLabCASaysWhenAnOlderCAExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const day = 24 * time.Hour
		dir, created := t.TempDir(), time.Now()
		for _, age := range []time.Duration{0, 29 * day} {
			synctest.Sleep(time.Until(created.Add(age)))
			var out strings.Builder
			if err := LabCA(&out, dir, "node1"); err != nil {
				t.Fatal(err)
			}
			ca, err := tls.LoadX509KeyPair(filepath.Join(dir, "ca.pem"), filepath.Join(dir, "ca-key.pem"))
			if err != nil {
				t.Fatal(err)
			}
			want := fmt.Sprintf("expires %d days after its creation", ca.Leaf.NotAfter.Sub(created)/day)
			if !strings.Contains(out.String(), want) {
				t.Errorf("after %v: %q lacks %q", age, &out, want)
			}
		}
	})
}
