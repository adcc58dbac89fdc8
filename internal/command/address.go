package command

import (
	"fmt"
	"strings"

	"gossiprpc/internal/gossip"
)

// ServerAddress reads the address of a monitor or a provider as people write it. It accepts a URL
// such as http://monitor-node:8000/RPC2, because the processes speak HTTP.
func ServerAddress(text string) (gossip.Address, error) {
	address := strings.TrimSuffix(strings.TrimSpace(text), "/")
	address = strings.TrimSuffix(address, "/RPC2")
	if scheme, rest, ok := strings.Cut(address, "://"); ok {
		if !strings.EqualFold(scheme, "http") {
			return "", fmt.Errorf("%q: want NAME:PORT without %s://; a key or --tls-cert switches TLS on", text, scheme)
		}
		address = rest
	}
	return gossip.ParseAddress(address)
}
