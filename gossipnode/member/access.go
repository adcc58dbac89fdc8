package member

import (
	"log/slog"
	"net/netip"
	"strings"

	"gossiprpc/internal/admission"
)

// Access says who may speak in a cluster. The zero Access admits every caller, in any member's name.
type Access struct {
	// Cluster is the name of the cluster. Calls from other clusters are refused. It keeps clusters
	// apart that share a network, and is no secret.
	Cluster string
	// Networks are the networks whose members may connect. None means all.
	Networks []netip.Prefix
	// VerifyNames refuses a caller whose address does not belong to the host in whose name it speaks.
	VerifyNames bool

	// Cert is a PEM file with the member's certificate. With it all calls use TLS, and a member may speak only for
	// the hosts in its certificate. Empty means none. Changed files are read again.
	Cert string
	// Key is the PEM file with the private key of Cert.
	Key string
	// CA is the PEM file with the certificate of the authority that has signed those of all members.
	CA string

	// Secret is the cluster's key, from "gossiprpc key" or [NewSecret], in place of Cert, Key and CA. With
	// it all calls use TLS, and only holders of the key may speak, in any member's name. While the key is
	// being changed, Secret has two keys with a comma between them: the first signs, both are trusted.
	Secret string
	// SecretFile names a file that is used in place of Secret. It is read again when it changes, so the
	// key can be changed without a restart.
	SecretFile string
}

// NewSecret returns a new random key for [Access.Secret].
func NewSecret() string { return admission.NewKey() }

// gate returns the guard of the member at host.
func (a Access) gate(host string, log *slog.Logger) (*admission.Gate, error) {
	networks := make([]string, len(a.Networks))
	for i, n := range a.Networks {
		networks[i] = n.String()
	}
	gate, err := admission.New(admission.Settings{
		Host: host, Verify: a.VerifyNames, Allow: strings.Join(networks, ","), Cluster: a.Cluster,
		Cert: a.Cert, Key: a.Key, CA: a.CA, Secret: a.Secret, KeyFile: a.SecretFile,
	}, log)
	if err != nil {
		return nil, accessError{err}
	}
	return gate, nil
}

// accessError is an error about Access. The wrapped one names the flags of the command gossipnode.
type accessError struct{ err error }

var fields = strings.NewReplacer(
	"--allow", "Access.Networks", "--cluster", "Access.Cluster",
	"--tls-cert", "Access.Cert", "--tls-key", "Access.Key", "--tls-ca", "Access.CA",
	"--key-file", "Access.SecretFile", admission.KeyVariable, "Access.Secret",
)

func (e accessError) Error() string { return fields.Replace(e.err.Error()) }
func (e accessError) Unwrap() error { return e.err }
