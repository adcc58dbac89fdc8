// Command packets drops packets in the network namespace in which it runs, with nftables. The harness runs it beside
// each container of a cluster, so that only this helper needs CAP_NET_ADMIN.
//
// Each line of its input replaces all rules: {"Drop":{"172.18.0.4":0.8},"Unplugged":false}. It answers each line with
// "ok". It ends with its input, or with an error.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
)

// rules says which packets vanish. Loopback is never affected.
type rules struct {
	Drop      map[netip.Addr]float64 // share of the packets from each IPv4 address
	Unplugged bool                   // no packet comes in or goes out, by IPv4 or IPv6
}

func main() {
	if err := run(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "packets:", err)
		os.Exit(1)
	}
}

func run(in io.Reader, out io.Writer) error {
	for lines := json.NewDecoder(in); ; {
		var r rules
		if err := lines.Decode(&r); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read rules: %w", err)
		}
		if err := apply(r); err != nil {
			return fmt.Errorf("nftables: %w", err)
		}
		fmt.Fprintln(out, "ok")
	}
}
