package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/authority"
	"gossiprpc/internal/xmlrpc"
)

const (
	certificates = "certificates" // folder
	keyFile      = "key"
)

// secure prepares the cluster's key or its CA, if it has one, and the harness's client.
func (c *Cluster) secure() error {
	setting := "tls=on"
	if c.spec.Key != "" {
		setting = "key"
	}
	switch {
	case !c.spec.TLS && c.spec.Key == "":
	case c.options.Own != nil:
		return fmt.Errorf("%s: nodes that you wrote have no certificates", setting)
	case len(c.options.Instead) > 0:
		return fmt.Errorf("%s: not supported with original (Python) processes in the cluster", setting)
	case c.options.Contestant != nil:
		return fmt.Errorf("%s: %w: a contestant has no certificates", setting, harness.ErrUnsupported)
	case c.spec.Member != "":
		return fmt.Errorf("%s: %w: members of memberlist have no certificates", setting, harness.ErrUnsupported)
	default:
		folder, err := os.MkdirTemp("", "gossiprpc-secrets-")
		if err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
		c.secrets.Folder = folder
	}
	if c.spec.TLS {
		files, err := c.certify("harness")
		if err != nil {
			return err
		}
		at := c.secrets.Path
		return c.connect(admission.Settings{Cert: at(files[0]), Key: at(files[1]), CA: at(files[2])})
	}
	keys, err := live.ReadKey(c.spec.Key)
	if err != nil {
		return err
	}
	return c.connect(admission.Settings{Secret: keys})
}

// connect replaces the harness's client.
func (c *Cluster) connect(s admission.Settings) error {
	client, err := live.NewClient(s, c.dial)
	if err != nil {
		return err
	}
	if c.client != nil {
		c.client.Close()
	}
	c.keys, c.client, c.Monitor.Client, c.Provider.Client = s.Secret, client, client, client
	return nil
}

// dial connects to a process from its own place, which also works during a partition.
func (c *Cluster) dial(ctx context.Context, _, hostport string) (net.Conn, error) {
	seat, ok := c.seats.Load(hostport)
	if !ok {
		return nil, fmt.Errorf("no process of this cluster has the address %s", hostport)
	}
	return seat.(Seat).dial(ctx)
}

// certificateFiles returns the files with a process's certificate, its private key, and the CA certificate.
func certificateFiles(name string) []string {
	base := path.Join(certificates, name)
	return []string{base + ".pem", base + "-key.pem", path.Join(certificates, authority.CAFile)}
}

// certify issues a certificate in the folder of secrets, and returns its files.
func (c *Cluster) certify(name string, hosts ...string) ([]string, error) {
	a, err := authority.Open(c.secrets.Path(certificates))
	if err != nil {
		return nil, err
	}
	return certificateFiles(name), a.Issue(name, hosts...)
}

// secretsOf returns the place for a process's key or certificate. It is never the run's folder, because people pass
// such folders on. The folder of a shell is private and temporary.
func (c *Cluster) secretsOf(p *process) place.Place {
	if _, here := p.Place.(*place.Here); here {
		return &c.secrets
	}
	return p.Place
}

// giveAccess gives a process the key or a certificate.
func (c *Cluster) giveAccess(ctx context.Context, p *process) error {
	if c.keys != "" {
		return c.secretsOf(p).Write(ctx, keyFile, []byte(c.keys), 0o600)
	}
	if !c.spec.TLS {
		return nil
	}
	files, err := c.certify(p.Name, p.Host)
	if err != nil {
		return err
	}
	for _, file := range files {
		text, err := os.ReadFile(c.secrets.Path(file))
		if err == nil {
			err = c.secretsOf(p).Write(ctx, file, text, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) accessFlags(p *process) []string {
	switch at := c.secretsOf(p).Path; {
	case c.keys != "":
		return []string{"--key-file", at(keyFile)}
	case c.spec.TLS:
		files := certificateFiles(p.Name)
		return []string{"--tls-cert", at(files[0]), "--tls-key", at(files[1]), "--tls-ca", at(files[2])}
	}
	return nil
}

// ChangeKey implements [harness.Locked]. It rotates the key as SECURITY.md describes. After each step it calls all
// processes, to check that they have reloaded their key files.
func (c *Cluster) ChangeKey(ctx context.Context, await harness.Await) error {
	old, next := c.keys+"\n", admission.NewKey()+"\n"
	for _, step := range []struct {
		what, keys, caller string
		admitted           bool
	}{
		{"trust the new key", old + next, next + old, true},
		{"sign with the new key", next + old, next, true},
		{"refuse the old key", next, old + next, false},
	} {
		if err := c.connect(admission.Settings{Secret: step.keys}); err != nil {
			return err
		}
		err := inTurn(await, "get their key files", only(c.all, running), func(p *process) (bool, error) {
			return true, c.giveAccess(ctx, p)
		})
		if err != nil {
			return err
		}
		err = inTurn(await, step.what, only(c.all, awake), func(p *process) (bool, error) {
			admitted, err := c.admits(ctx, p, step.caller)
			return admitted == step.admitted, err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// inTurn waits until done is true for each process. It calls await once per process, so that the scenario can poll the
// verdicts in between.
func inTurn(await harness.Await, what string, ps []*process, done func(*process) (bool, error)) error {
	for _, p := range ps {
		err := await("all processes to "+what, func() (bool, string, error) {
			ok, err := done(p)
			return ok, p.Name + " does not yet", err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// admits reports whether a process accepts a caller with these keys. An XML-RPC fault counts as acceptance.
func (c *Cluster) admits(ctx context.Context, p *process, keys string) (bool, error) {
	caller, err := live.NewClient(admission.Settings{Secret: keys}, c.dial)
	if err != nil {
		return false, err
	}
	defer caller.Close()
	_, err = caller.Call(ctx, p.hostport(), "system.listMethods")
	return err == nil || errors.As(err, new(*xmlrpc.Fault)), ctx.Err()
}
