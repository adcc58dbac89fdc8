package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"gossiprpc/internal/config"
)

// A process must not start open to everybody because of a slip in its config file.
func TestMisspeltAdmission(t *testing.T) {
	file := filepath.Join(t.TempDir(), "config.json")
	try := func(wantRefused bool, names ...string) {
		t.Helper()
		text := fmt.Appendf(nil, `{"%s":"hidden"}`, strings.Join(names, `":"hidden","`))
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
		var said strings.Builder
		_, refused := config.Parse(new(Flags), "test", "", []string{"--config", file}, &said, &said)
		if s := said.String(); refused != wantRefused || !strings.Contains(s, names[0]) || strings.Contains(s, "hidden") {
			t.Errorf("%s: refused: %t, %q; want %t, and the field's name without its value", text, refused, s, wantRefused)
		}
	}
	for _, flag := range kong.Must(new(Admission), kong.NoDefaultHelp()).Model.Flags {
		name := strings.ReplaceAll(flag.Name, "-", "_")
		try(true, name, name)
		try(true, "--"+flag.Name)
		try(true, strings.ToUpper(name))
		for i := range name {
			try(true, name[:i]+name[i+1:])
			try(true, name[:i+1]+name[i:])
		}
	}
	for _, name := range strings.Fields("key GOSSIP_KEY keyFile tls ssl_cert allowed_networks cluster_name bnid") {
		try(true, name)
	}
	for words, refused := range map[string]bool{
		"secret Key": true, "cluster Key": true, "bind Address": true, "allowed Hosts": true, "tls Cert File": true,
		"TLS Cert File": true, "Verify Peer": true, "gossip Key": true, "cluster Key File": true,
		"cluster Size": false, "seed Name": false, "keyboard Layout": false,
	} {
		for _, separator := range []string{"", "_", "-"} {
			try(refused, strings.ReplaceAll(words, " ", separator))
		}
	}
	for _, name := range strings.Fields("comment id kind name keywords cluster_size log_lvel") {
		try(false, name)
	}
}
