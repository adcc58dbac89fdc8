// Package usage measures what processes on this machine use.
package usage
