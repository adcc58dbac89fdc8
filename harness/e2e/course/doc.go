// Package course tests the answers, the reasons and the manual of the lessons in docs/tutorial.
package course
