// Package promises tests that whatever worked with a released version still works: flags,
// environment variables, mage targets and settings, script commands, CSV columns, HTTP routes and RPC methods.
// testdata/released.txt lists them, and may grow and never shrink. The tests also use each command of the script
// language, and each command that the docs show or have shown.
// The files in testdata/461abfa stay as that commit stored them.
package promises
