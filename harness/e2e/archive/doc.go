// Package archive tests a release archive as its users meet it: on a machine without Go and without
// the source code.
package archive
