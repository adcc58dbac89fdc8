package command

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"gossiprpc/internal/config"
	"gossiprpc/internal/testfile"
)

// A process must not start open to everybody because of a slip in its config file.
func TestMisspeltAdmission(t *testing.T) {
	file := filepath.Join(t.TempDir(), "config.json")
	try := func(wantRefused bool, names ...string) {
		t.Helper()
		text := fmt.Appendf(nil, `{"%s":"hidden"}`, strings.Join(names, `":"hidden","`))
		testfile.Write(t, file, text)
		var said strings.Builder
		args := []string{"--config", file}
		if wantRefused { // even with a key, which lets the security keys of other programs pass
			args = append(args, "--key-file", "k")
		}
		_, refused := config.Parse(new(Flags), "test", "", args, &said, &said)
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
	for name := range strings.FieldsSeq("key GOSSIP_KEY keyFile tls ssl_cert allowed_networks cluster_name bnid") {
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
	for name := range strings.FieldsSeq("comment id kind name keywords cluster_size log_lvel") {
		try(false, name)
	}
}

// parseFile reads a config file with these fields, and returns what the parser says.
func parseFile(t *testing.T, fields string, args ...string) (f Flags, said string, refused bool) {
	t.Helper()
	file := testfile.Temp(t, "config.json", "{"+fields+"}")
	var out strings.Builder
	_, refused = config.Parse(&f, "test", "", append(args, "--config", file), &out, &out)
	return f, strings.ReplaceAll(out.String(), file, "FILE"), refused
}

// Keys as Serf, Consul and others have them must not leave a process open. With a key it starts, as it always did.
func TestSecurityKeysOfOtherPrograms(t *testing.T) {
	fields := map[string]string{
		`"security": {"key_file": "hidden"}`:                `"security"`,
		`"network": {"port": 1, "key_file": "hidden"}`:      `"network.key_file"`,
		`"a": {"b": [1, {"c": {"caFile": "hidden"}}]}`:      `"a.b.c.caFile"`,
		`"listeners": [{"port": 1}, {"use_tls": "hidden"}]`: `"listeners.use_tls"`,
	}
	for name := range strings.FieldsSeq(`encrypt encrypt_key cert_file ca_file certFile CAFile caCert ENCRYPT_KEY certfile
		cacert encryptkey encryption encrypt_verify_incoming auto_encrypt keyring_file rpc_auth ca_path acl_token
		shared-secret my.password serverCertificate enableTLS useSSL mTLS tls13 private_keys psk ip_allowlist`) {
		fields[fmt.Sprintf(`%q: "hidden"`, name)] = fmt.Sprintf("%q", name)
	}
	refuses := func(fields, name string) {
		t.Helper()
		_, said, refused := parseFile(t, fields)
		if !refused || !strings.Contains(said, name) || !strings.Contains(said, `set "key_file"`) ||
			strings.Contains(said, "hidden") || strings.Count(said, "\n") != 1 {
			t.Errorf("%s: refused: %t, %q; want one line with %s, without its value", fields, refused, said, name)
		}
	}
	starts := func(fields string, args ...string) {
		t.Helper()
		if _, said, refused := parseFile(t, fields, args...); refused || !strings.Contains(said, "is ignored") {
			t.Errorf("%s %s: refused: %t, %q; want a warning", fields, args, refused, said)
		}
	}
	for field, name := range fields {
		refuses(field, name)
		starts(field + `, "key_file": "k"`)
	}
	const serf = `"encrypt": "hidden"`
	refuses(serf+`, "allow": "10.0.0.0/8"`, "encrypt")
	refuses(serf+`, "tls_cert": "", "tls_key": "", "tls_ca": ""`, "encrypt")
	starts(serf + `, "tls_cert": "c", "tls_key": "k", "tls_ca": "a"`)
	starts(serf, "--key-file", "k")
	for _, variable := range []string{"GOSSIP_KEY", "GOSSIP_KEY_FILE", "GOSSIP_TLS_CERT"} {
		t.Setenv(variable, "k")
		starts(serf)
		t.Setenv(variable, "")
	}
	if _, said, refused := parseFile(t, `"keyFile": "a", "key_file": "k"`); !refused {
		t.Errorf("a misspelt key of this program only gets %q", said)
	}
}

func TestHarmlessKeysKeepTheirWarning(t *testing.T) {
	fields := []string{`"notes": {"find": "key", "author": {"location": "ca"}}`, `"tags": ["tls", "secret"]`}
	for name := range strings.FieldsSeq(`author authors location monkey keyboard cache case cast concert certain
		secretary datacenter node_name data_dir scale capacity hotkey tokenizer`) {
		fields = append(fields, fmt.Sprintf(`%q: "x"`, name))
	}
	for _, field := range fields {
		if _, said, refused := parseFile(t, field); refused || !strings.Contains(said, "is ignored") {
			t.Errorf("%s: refused: %t, %q; want a warning", field, refused, said)
		}
	}
}

func TestEmptyPaths(t *testing.T) {
	f, said, refused := parseFile(t, `"record": "", "tls_cert": "", "tls_key": " ", "tls_ca": ""`)
	if refused || said != "" || f.Record+f.TLSCert+f.TLSKey+f.TLSCA != "" {
		t.Errorf("%+v, %q, want the paths unset", f, said)
	}
	for _, empty := range []string{`""`, `" "`} {
		if _, said, refused := parseFile(t, `"key_file": `+empty); !refused || !strings.Contains(said, `"key_file" is empty`) {
			t.Errorf("key_file %s: refused: %t, %q", empty, refused, said)
		}
	}
	if f, said, refused := parseFile(t, `"key_file": ""`, "--key-file", "k"); refused || filepath.Base(f.KeyFile) != "k" {
		t.Errorf("a flag does not replace the empty key_file: %q, %s", f.KeyFile, said)
	}
}
