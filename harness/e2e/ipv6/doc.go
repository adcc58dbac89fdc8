// Package ipv6 tests clusters of real processes on IPv6. Each process has a network namespace of its own, and no route
// leads out of the test's network.
package ipv6
