package member_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
)

// nginxCases cover all that the members' calls use beyond a plain XML-RPC POST. Each case has the directives of an
// nginx location, and a text in nginx's log which shows that the calls have met them. All cases also have the header
// with the cluster's name, TCP probes, and an nginx that answers for a crashed member.
var nginxCases = map[string]struct{ directives, logged string }{
	"another Host and no keep-alive": {"", "TELL 204"},
	"the same Host":                  {"proxy_http_version 1.1; proxy_set_header Host $http_host;", "POST 200 gzip"},
	"refuses gzip":                   {"if ($http_content_encoding) { return 415; }", "POST 415 gzip"},
	"hangs up on gzip":               {"if ($http_content_encoding) { return 444; }", "POST 444 gzip"},
	"drops Content-Encoding":         {"proxy_set_header Content-Encoding '';", "POST 200 gzip"},
	"only POST":                      {"limit_except POST { deny all; }", "TELL 403"},
	"only /RPC2":                     {"if ($uri != /RPC2) { return 404; }", "TELL 404"},
	"answers other paths itself":     {"if ($uri != /RPC2) { return 204; }", "TELL 204"},
	"answers for a dead member":      {"error_page 502 =204 /none; location = /none { return 204; }", "TELL 204"},
	"hides the identity":             {"proxy_hide_header By;", "POST 200"},
	"wants a User-Agent":             {"if ($http_user_agent = '') { return 403; }", "POST 403"},
	"compresses answers":             {"gzip on; gzip_min_length 1; gzip_types text/xml;", "answer=gzip"},
	passesTLS:                        {"", "stream"},
}

// passesTLS is the case of members with a key, which need a TCP proxy.
const passesTLS = "passes TLS on"

const nginxHTTP = `http {
	log_format calls '$request_method $status $http_content_encoding answer=$sent_http_content_encoding';
	access_log calls.log calls;
	client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
	%s
}`

// behindNginx returns the settings of members that each listen behind a port of a new nginx, and nginx's log file.
func behindNginx(t *testing.T, program string, count int, directives string, key bool) (all []member.Config, log string) {
	t.Helper()
	var servers, first string
	secret := member.NewSecret()
	for i := range count {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		port := needs.Port(t)
		c := member.Config{
			Name:     fmt.Sprintf("m%d%s:%d", i, strings.Repeat(".example", 28), port), // so that gossip is compressed
			Listener: l, Dial: dialLoopback, Logger: slog.New(logs), Access: member.Access{Cluster: "ours"},
			Fail: time.Second, Stall: 3 * time.Second,
		}
		pass := fmt.Sprintf("location / { %s proxy_pass http://%s; }", directives, l.Addr())
		if key {
			c.Access.Secret, pass = secret, fmt.Sprintf("proxy_pass %s;", l.Addr())
		}
		servers += fmt.Sprintf("server { listen 127.0.0.1:%d; %s }\n", port, pass)
		first = cmp.Or(first, c.Name)
		c.Seeds = []string{first}
		all = append(all, c)
	}
	settings := "events {}\n" + fmt.Sprintf(nginxHTTP, servers)
	if key {
		settings = fmt.Sprintf("load_module %s;\nevents {}\nstream { log_format calls stream; access_log calls.log calls; %s }",
			filepath.Join(program, "../../lib/nginx/modules/ngx_stream_module.so"), servers)
	}
	return all, filepath.Join(startNginx(t, program, settings), "calls.log")
}

func dialLoopback(ctx context.Context, network, to string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, "127.0.0.1"+to[strings.LastIndex(to, ":"):])
}

// startNginx runs nginx until the test ends, and returns its folder. Join waits until it listens.
func startNginx(t *testing.T, program, settings string) (folder string) {
	t.Helper()
	folder = t.TempDir()
	settings += "\ndaemon off; master_process off; pid nginx.pid;"
	if err := os.WriteFile(filepath.Join(folder, "nginx.conf"), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	var said needs.Buffer
	nginx := exec.CommandContext(t.Context(), program, "-p", folder, "-c", "nginx.conf", "-e", "stderr")
	nginx.Stderr = &said
	if err := nginx.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := nginx.Wait(); t.Failed() {
			t.Logf("nginx: %v\n%.2000s", err, said.String())
		}
	})
	return folder
}

// within waits for a condition in real time.
func within(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end, ticks := time.Now().Add(time.Minute), time.Tick(50*time.Millisecond); !holds(); <-ticks {
		if time.Now().After(end) {
			t.Fatalf("not within a minute: %s", what)
		}
	}
}

// operateBehindNginx lets six members join, one of them leave, and another one crash.
func operateBehindNginx(t *testing.T, configs []member.Config, log, logged string) {
	t.Helper()
	var all []*member.Cluster
	for _, c := range configs {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		cluster, err := member.Join(ctx, c)
		if cancel(); err != nil {
			t.Fatal(err)
		}
		defer crash(t, cluster)
		all = append(all, cluster)
	}
	allSee := func(what string, holds func(*member.Cluster) bool) {
		t.Helper()
		within(t, what, func() bool { return !slices.ContainsFunc(all, func(c *member.Cluster) bool { return !holds(c) }) })
	}
	allSee("all are alive", func(c *member.Cluster) bool { return alive(c) == len(all) })
	leaves, crashes := all[1], all[2]
	all = slices.Delete(slices.Clone(all), 1, 3)
	if err := leaves.Leave(t.Context()); err != nil {
		t.Error(err)
	}
	allSee("one has left", func(c *member.Cluster) bool { return stateOf(c, leaves.Name()) == member.Left })
	crash(t, crashes)
	allSee("one has failed", func(c *member.Cluster) bool { return stateOf(c, crashes.Name()) == member.Failed })
	within(t, "nginx logs "+logged, func() bool {
		text, err := os.ReadFile(log)
		return err == nil && strings.Contains(string(text), logged)
	})
	allSee("the others are alive and ready", func(c *member.Cluster) bool { return alive(c) == len(all) && c.Health().Ready })
}

func TestBehindNginx(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	program, err := exec.LookPath("nginx")
	needs.Present(t, "nginx", err)
	var cases sync.WaitGroup // they mostly wait, and t.Parallel would run only one for each CPU
	// All cases at once would starve their members under the race detector.
	slots := make(chan struct{}, 4)
	for name, c := range nginxCases {
		slots <- struct{}{}
		cases.Go(func() {
			defer func() { <-slots }()
			t.Run(name, func(t *testing.T) {
				configs, log := behindNginx(t, program, 6, c.directives, name == passesTLS)
				operateBehindNginx(t, configs, log, c.logged)
			})
		})
	}
	cases.Wait()
}
