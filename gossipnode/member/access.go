package member

import (
	"log/slog"
	"net/netip"
	"strings"

	"gossiprpc/internal/admission"
)

// Access configures authentication and encryption. With the zero Access, anyone who can reach the port can join the
// cluster and impersonate any member.
type Access struct {
	// Cluster is the name of the cluster. Calls from other clusters are refused. It keeps clusters
	// apart that share a network, and is no secret. Without it, two clusters merge when one reuses an address of the
	// other. Do not add it by a rolling update, because old and new members then refuse each other.
	Cluster string
	// Networks are the networks whose members may connect. None means all. Seeds must resolve only to addresses
	// in them.
	Networks []netip.Prefix
	// VerifyNames refuses a caller unless the member name that it claims resolves to its IP address. If a seed has
	// IPv4 and IPv6 addresses, each name needs both kinds.
	VerifyNames bool

	// Cert is a PEM file with the member's certificate. With it all calls use mutual TLS, and a member can claim only
	// the host names in its certificate. Empty means none. The files are reloaded when they change.
	//
	// The certificate must allow both server and client authentication. Its subject alternative names must include the
	// host of [Config.Name], and each seed name that resolves to this member, without a trailing dot. The error
	// "tls: certificate required" means that the peer does not trust its CA.
	Cert string
	// Key is the PEM file with the private key of Cert.
	Key string
	// CA is the PEM file with the CA certificate of the cluster.
	CA string

	// Secret is a shared key from "gossiprpc key" or [NewSecret], an alternative to Cert, Key and CA. With it all
	// calls use TLS and only holders of the key can connect, but they can impersonate each other. To rotate the key,
	// give two keys separated by a comma: the first signs, and both are trusted.
	//
	// TLS handshakes can overload a single seed with very little CPU while many members start. A Kubernetes Service of
	// all pods spreads that work, but adds to the steady traffic.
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
