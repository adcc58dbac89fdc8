package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

// healthLimit is the timeout of a health check. It is below 5 s, the usual timeout of container
// engines.
const healthLimit = 4 * time.Second

// health checks whether the process that serves its --metrics on HOST:PORT is alive. It is for
// images that have neither a shell nor curl. code is the exit code if err is not nil.
func health(ctx context.Context, args []string) (code int, err error) {
	if len(args) != 1 {
		return ExitWrongUse, fmt.Errorf("%s: want one HOST:PORT, the address of --metrics",
			strings.Join(append([]string{"health"}, args...), " "))
	}
	host, port, err := net.SplitHostPort(args[0])
	if err != nil {
		return ExitWrongUse, fmt.Errorf("health %s: want HOST:PORT, the address of --metrics, such as [::1]:9100: %w",
			args[0], err)
	}
	host = cmp.Or(host, "127.0.0.1") // --metrics takes :9100 too
	return ExitFailed, askHealth(ctx, "http://"+net.JoinHostPort(host, port)+"/healthz")
}

func askHealth(ctx context.Context, url string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, healthLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	transport := &http.Transport{DisableKeepAlives: true} // no Proxy: ignore the environment's
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, response.Body.Close()) }()
	printed, err := io.ReadAll(io.LimitReader(response.Body, 1<<10))
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, strings.TrimSpace(string(printed)))
	}
	return err
}
