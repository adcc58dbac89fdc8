package command

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/config"
	"gossiprpc/internal/conns"
	"gossiprpc/internal/xmlrpc"
)

// Flags are the settings that all three commands take; each embeds them in its
// own kong struct.
type Flags struct {
	Config    string `help:"JSON file with these settings, such as one of config_files." type:"path" placeholder:"FILE"`
	Host      string `help:"Read and ignored: the original's config files have it." hidden:""`
	Bind      string `help:"Host or IP address to listen on. By default all addresses, or loopback if --advertise is a loopback address or localhost. If it is loopback, so is each port without a host, such as --metrics :9100." placeholder:"HOST"`
	Advertise string `help:"Name of this process in the cluster; found by reverse DNS when not given." placeholder:"NAME"`
	Admission
	MaxBody     int64      `help:"Largest RPC request or answer, in bytes." default:"16777216"`
	Memory      int64      `help:"Bytes of memory for the RPC port and outgoing calls. Excess callers wait, then get status 503." default:"134217728" placeholder:"BYTES"`
	Connections int        `help:"Connection limit of the RPC port. One IP address may use three quarters. 0 means 4096, or half of the file descriptor limit if that is less." default:"0" placeholder:"N"`
	Record      string     `help:"Record every event in this file. The last 5 records are kept as FILE.1 to FILE.5. To replay it: gossiprpc replay FILE." type:"path" placeholder:"FILE"`
	RecordLimit int64      `help:"Size limit of the --record file, in bytes; 0: no limit." default:"268435456" placeholder:"BYTES"`
	LogLevel    slog.Level `help:"Minimum level of log lines: debug, info, warn or error." default:"warn"`
	Metrics     string     `help:"HOST:PORT to serve /metrics (for Prometheus), /healthz and /readyz on; none when empty." placeholder:"HOST:PORT"`
}

// Intervals are the settings that a node and its monitor must have in common. Their help needs the variables
// of [config.IntervalVars].
type Intervals struct {
	Profile   string         `help:"Defaults for the heartbeat interval, gossip interval and failure timeout: ${profiles}." enum:"original,lan" default:"original"`
	Heartbeat *time.Duration `help:"Time between two heartbeats of a node." placeholder:"${heartbeat}"`
	Gossip    *time.Duration `help:"Time between two gossip rounds." placeholder:"${gossip}"`
	Fail      *time.Duration `help:"Suspect a node after this long without a sign of life (T_fail)." placeholder:"${fail}"`
}

// Admission has the settings that say who may call a process.
type Admission struct {
	CallerCredentials
	VerifySender bool `help:"Accept a node's calls only from an IP address that its name resolves to."`
}

// CallerCredentials has the part of Admission that also applies to a process without RPC methods, such as the
// web dashboard.
type CallerCredentials struct {
	KeyFile  string `help:"File with the cluster's key, from gossiprpc key; or set GOSSIP_KEY. With a key, all calls are encrypted, and only its holders may call." type:"path" placeholder:"FILE"`
	Allow    string `help:"Networks that may connect, such as 10.0.0.0/8,127.0.0.1; all when empty." placeholder:"CIDR,..."`
	CallFrom string `help:"Source IP address of outgoing calls, such as the one that this process's name resolves to; the system's choice when empty." placeholder:"IP"`
	Cluster  string `help:"Name of the cluster. With a name, calls from other clusters and from Python nodes are refused." placeholder:"NAME"`
	TLSCert  string `name:"tls-cert" help:"Certificate of this process, in PEM. With it, all calls use TLS 1.3 and both sides need a certificate." type:"path" placeholder:"FILE"`
	TLSKey   string `name:"tls-key" help:"Private key of the --tls-cert certificate." type:"path" placeholder:"FILE"`
	TLSCA    string `name:"tls-ca" help:"CA certificate of the cluster, in PEM." type:"path" placeholder:"FILE"`
	TLSPlain string `name:"tls-plain" help:"Hosts that may use plain HTTP even if TLS is on, such as Python nodes." placeholder:"HOST,..."`
}

// Gate returns the gate of this process. host is the name by which others call the process. Errors
// are usage errors.
func (a Admission) Gate(host string, log *slog.Logger) (*admission.Gate, error) {
	s := a.settings(host)
	s.Verify = a.VerifySender
	return admission.New(s, log)
}

// Gate returns the gate of this process. host is the name by which others call the process.
func (c CallerCredentials) Gate(host string, log *slog.Logger) (*admission.Gate, error) {
	return admission.New(c.settings(host), log)
}

// Locked implements [config.SecurableFlags].
func (c CallerCredentials) Locked() bool {
	s := c.settings("")
	return s.Secret != "" || s.KeyFile != "" || s.Cert != ""
}

func (c CallerCredentials) settings(host string) admission.Settings {
	return admission.Settings{
		Host: host, Allow: c.Allow, From: c.CallFrom, Cluster: c.Cluster,
		Secret: os.Getenv(admission.KeyVariable), KeyFile: c.KeyFile,
		Cert: c.TLSCert, Key: c.TLSKey, CA: c.TLSCA, Plain: c.TLSPlain,
	}
}

// refuseKey reports whether a key is among the arguments of the command name, and says so on stderr. It
// must be called before the arguments are parsed, because the parser's errors would print the key.
func refuseKey(name string, args []string, stderr io.Writer) bool {
	for _, arg := range args {
		if flag, _, _ := strings.Cut(arg, "="); flag == "--key" || admission.ContainsKey(arg) {
			fmt.Fprintf(stderr, "%s: every user of this machine can read a key on the command line: "+
				"use --key-file FILE or the variable %s\n", config.Called(name), admission.KeyVariable)
			return true
		}
	}
	return false
}

// apartFromCalls is the memory that a process may use in addition to its connections, before the
// garbage collector works harder.
const apartFromCalls = 128 << 20

// serverOptions returns server options with the limits of --max-body, --memory and --connections.
// The process's clients share the memory budget in them.
func (f Flags) serverOptions(log *slog.Logger) (xmlrpc.ServerOptions, error) {
	o := xmlrpc.DefaultServerOptions()
	if f.Memory < xmlrpc.MinMemory {
		return o, fmt.Errorf("--memory %d: want %d or more bytes", f.Memory, xmlrpc.MinMemory)
	}
	if f.Connections < 0 {
		return o, fmt.Errorf("--connections %d: want 1 or more, or 0 for as many as the process's descriptors allow",
			f.Connections)
	}
	if f.Connections > 0 {
		o.Connections = conns.For(f.Connections)
	}
	o.MaxBody, o.Memory, o.Logger = f.MaxBody, xmlrpc.NewMemory(f.Memory), log
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(f.Memory + apartFromCalls)
	}
	if err := o.Validate(); err != nil {
		return o, fmt.Errorf("--max-body: %w", err)
	}
	return o, nil
}
