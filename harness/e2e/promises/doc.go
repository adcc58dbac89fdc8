// Package promises tests the two promises of docs/UPGRADING.md. For the first, it runs the commands that the docs show
// or have shown, uses each word of the script language, and asks for the routes and methods of docs/API.md. For the
// second, it opens the files in testdata/461abfa, which stay as that commit stored them.
package promises
