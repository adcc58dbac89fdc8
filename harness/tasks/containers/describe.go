package containers

import (
	"context"

	"gossiprpc/harness"
	"gossiprpc/harness/backend/docker"
	"gossiprpc/harness/backend/kubernetes"
	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/backend/own"
	"gossiprpc/harness/backend/ssh"
	"gossiprpc/harness/backend/swarm"
	"gossiprpc/harness/tasks/settings"
)

// Backend is a backend that may be unavailable.
type Backend interface {
	harness.Backend
	Available(context.Context) error
}

// Describe returns the backend that the settings describe. It asks no engine and no computer.
func Describe(v settings.Values) (_ Backend, err error) {
	switch v.Backend {
	case "kubernetes":
		return &kubernetes.Backend{Image: v.Image, Context: v.Context, PerPod: v.PerPod}, nil
	case "ssh":
		return &ssh.Backend{Hosts: v.Hosts, FirstPort: v.FirstPort, Program: local.Self}, nil
	case "swarm":
		return &swarm.Backend{Image: v.Image}, nil
	}
	b := &docker.Backend{Image: v.Image, Prefix: v.Prefix, OwnImage: v.NodeImage}
	if v.Node != "" && v.Contestant == nil {
		b.Own, err = own.New(v.Node, v.Mix)
	}
	return b, err
}
