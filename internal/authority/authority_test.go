package authority_test

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/authority"
	"gossiprpc/internal/testfile"
)

func TestAnAuthorityGoesOn(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "lab")
	for _, names := range [][]string{{"node1", "node1", "gossip_node_3", "10.0.0.7"}, {"node2", "node2"}} {
		a, err := authority.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.Issue(names[0], names[1:]...); err != nil {
			t.Fatal(err)
		}
	}
	ca := testfile.Read(t, filepath.Join(dir, authority.CAFile))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	for file, hosts := range map[string]string{"node1": "node1 gossip_node_3 10.0.0.7", "node2": "node2"} {
		flags := authority.Flags(dir, file)
		pair, err := tls.LoadX509KeyPair(flags[1], flags[3])
		if err != nil {
			t.Fatal(err)
		}
		for host := range strings.FieldsSeq(hosts) {
			if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host}); err != nil {
				t.Errorf("%s for %s: %v", file, host, err)
			}
		}
		if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: "node9"}); err == nil {
			t.Errorf("%s is for node9 too", file)
		}
		for days, want := range map[int]bool{29: true, 31: false} {
			_, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: time.Now().AddDate(0, 0, days)})
			if (err == nil) != want {
				t.Errorf("%s after %d days: %v, want valid: %t", file, days, err, want)
			}
		}
		if info, err := os.Stat(flags[3]); err != nil || info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
			t.Errorf("the key %s may be read by others: %v, %v", flags[3], info.Mode(), err)
		}
	}
}

func TestNamesThatNoCertificateCanBeFor(t *testing.T) {
	a, err := authority.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"", "a/b", "ca", "CA", "Ca", "../x", "two words"} {
		if err := a.Issue(name); err == nil || !strings.Contains(err.Error(), "want a name of letters") {
			t.Errorf("%q: error %v", name, err)
		}
	}
	broken := t.TempDir()
	testfile.Write(t, filepath.Join(broken, authority.CAFile), "x")
	if _, err := authority.Open(broken); err == nil || !strings.Contains(err.Error(), "not a PEM file") {
		t.Errorf("a broken authority: %v", err)
	}
}

func TestANameDoesNotOverwriteAFileOfAnother(t *testing.T) {
	dir := t.TempDir()
	a, err := authority.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"db", "api-key", "db", "api-key"} { // a second certificate replaces the first
		if err := a.Issue(name, name); err != nil {
			t.Fatal(err)
		}
	}
	for name, other := range map[string]string{
		"ca-key": "ca", "db-key": "db", "api": "api-key",
		"CA-KEY": "ca", "db-Key": "db", "DB-key": "db", "API": "api-key", // some disks ignore letter case
	} {
		if err := a.Issue(name, name); err == nil || !strings.Contains(err.Error(), `of "`+other+`"`) {
			t.Errorf("%s: %v, want a refusal that names %s", name, err, other)
		}
		if _, err := tls.LoadX509KeyPair(filepath.Join(dir, other+".pem"), filepath.Join(dir, other+"-key.pem")); err != nil {
			t.Errorf("%s has damaged %s: %v", name, other, err)
		}
	}
}
