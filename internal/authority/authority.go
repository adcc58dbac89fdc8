// Package authority creates throw-away certificate authorities for labs and tests. Their
// certificates expire after a month. The private keys lie in the same folder as the certificates,
// so production systems must not trust them.
package authority

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
)

// File names of the CA certificate and its private key.
const (
	CAFile    = "ca.pem"
	caKeyFile = "ca-key.pem"
)

// Life is how long certificates are valid.
const Life = 30 * 24 * time.Hour

// early is how far before the present certificates become valid. Clocks of other machines may be
// slow.
const early = time.Hour

// Authority issues certificates and stores them in a folder. It must not be used concurrently.
type Authority struct {
	dir  string
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

// Open returns the authority in dir, and creates it if there is none.
func Open(dir string) (*Authority, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("authority: %w", err)
	}
	a := &Authority{dir: dir}
	_, err := os.Stat(filepath.Join(dir, CAFile))
	if errors.Is(err, os.ErrNotExist) {
		return a, a.make()
	}
	return a, a.load()
}

func (a *Authority) make() (err error) {
	now := time.Now()
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "gossiprpc throw-away authority"},
		NotBefore: now.Add(-early), NotAfter: now.Add(Life),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	a.cert, a.key, err = a.sign(template, "ca")
	return err
}

func (a *Authority) load() error {
	cert, err := block(filepath.Join(a.dir, CAFile))
	if err != nil {
		return err
	}
	key, err := block(filepath.Join(a.dir, caKeyFile))
	if err != nil {
		return err
	}
	if a.cert, err = x509.ParseCertificate(cert); err == nil {
		a.key, err = x509.ParseECPrivateKey(key)
	}
	if err != nil {
		return fmt.Errorf("authority in %s: %w", a.dir, err)
	}
	if time.Now().After(a.cert.NotAfter) {
		return fmt.Errorf("the authority in %s has expired; remove the folder to have a new one", a.dir)
	}
	return nil
}

func block(path string) ([]byte, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("authority: %w", err)
	}
	b, _ := pem.Decode(text)
	if b == nil {
		return nil, fmt.Errorf("authority: %s is not a PEM file", path)
	}
	return b.Bytes, nil
}

// Issue creates a certificate for the given host names and IP addresses. It stores the certificate
// in FILE.pem and the private key in FILE-key.pem.
func (a *Authority) Issue(file string, hosts ...string) error {
	now := time.Now()
	return a.IssueFor(file, now.Add(-early), now.Add(Life), hosts...)
}

// IssueFor is like Issue, but the caller sets the period of validity.
func (a *Authority) IssueFor(file string, from, until time.Time, hosts ...string) error {
	template := &x509.Certificate{
		NotBefore: from, NotAfter: until, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		Subject:     pkix.Name{CommonName: file},
	}
	if err := gossip.CheckName(file); err != nil || strings.EqualFold(file+".pem", CAFile) {
		return fmt.Errorf("certificate for %q: want a name of letters, digits, '.', '_' and '-', other than ca", file)
	}
	files, err := os.ReadDir(a.dir)
	if err != nil {
		return fmt.Errorf("authority: %w", err)
	}
	if other, found := a.sharingAFile(file, files); found {
		return fmt.Errorf("certificate for %q: it would overwrite a file of %q; want another name, or another folder", file, other)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else if err := gossip.CheckName(host); err != nil {
			return fmt.Errorf("certificate %s: %w", file, err)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	_, _, err = a.sign(template, file)
	return err
}

// sharingAFile looks for an issued name that shares a file with name. The file db-key.pem would hold both the key of db
// and the certificate of db-key. It ignores letter case, as some disks do.
func (a *Authority) sharingAFile(name string, files []os.DirEntry) (other string, found bool) {
	name = strings.ToLower(name)
	issued := func(name string) bool {
		return slices.ContainsFunc(files, func(f os.DirEntry) bool {
			return strings.EqualFold(f.Name(), name+".pem") && isCertificate(filepath.Join(a.dir, f.Name()))
		})
	}
	if short, cut := strings.CutSuffix(name, "-key"); cut && issued(short) {
		return short, true
	}
	return name + "-key", issued(name + "-key")
}

func isCertificate(path string) bool {
	der, _ := block(path) // an unreadable file gives no certificate
	_, err := x509.ParseCertificate(der)
	return err == nil
}

// sign creates a key pair, and a certificate for it that the authority signs. If the authority has
// no certificate yet, the new one is self-signed.
func (a *Authority) sign(t *x509.Certificate, file string) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	parent, signer := a.cert, a.key
	if parent == nil {
		parent, signer = t, key
	}
	der, err := x509.CreateCertificate(rand.Reader, t, parent, key.Public(), signer)
	if err != nil {
		return nil, nil, fmt.Errorf("certificate %s: %w", file, err)
	}
	keyDER, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return nil, nil, err
	}
	err = errors.Join(
		a.write(file+"-key.pem", "EC PRIVATE KEY", keyDER, 0o600),
		a.write(file+".pem", "CERTIFICATE", der, 0o644),
	)
	if err != nil {
		return nil, nil, err
	}
	cert, err := x509.ParseCertificate(der)
	return cert, key, err
}

// write replaces a file atomically, so that other processes never read an incomplete file.
func (a *Authority) write(name, kind string, der []byte, mode os.FileMode) error {
	path := filepath.Join(a.dir, name)
	text := pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
	if err := os.WriteFile(path+".new", text, mode); err != nil {
		return fmt.Errorf("authority: %w", err)
	}
	return os.Rename(path+".new", path)
}

// Flags returns the command-line flags with which a process uses a certificate that Issue has
// stored in dir.
func Flags(dir, file string) []string {
	return []string{
		"--tls-cert", filepath.Join(dir, file+".pem"), "--tls-key", filepath.Join(dir, file+"-key.pem"),
		"--tls-ca", filepath.Join(dir, CAFile),
	}
}

// Names splits a list of hosts at commas and white space.
func Names(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' || r == '\t' })
}
