package browser

import (
	"context"
	_ "embed"
	"fmt"
	"testing"
)

//go:embed testdata/progress-461abfa.json
var progress string

// renamedLesson is what commit 26b7f603 stored for lesson 17, which had another title then.
const renamedLesson = `{"05-shorter-silence":14}`

// storedProgress opens the course in a browser in which all twelve lessons of commit 461abfa were finished, and in
// one with renamedLesson.
func storedProgress(t *testing.T, ctx context.Context, address string) {
	load(ctx, t, address, staged)
	evaluate[bool](ctx, t, fmt.Sprintf(`(localStorage.setItem('gossiprpc course', %q), true)`, progress))
	load(ctx, t, address, staged)
	await(ctx, t, "twelve lessons are done", part("path")+`.querySelectorAll('.done').length === 12`)
	evaluate[bool](ctx, t, fmt.Sprintf(`(localStorage.setItem('gossiprpc course', %q), true)`, renamedLesson))
	load(ctx, t, address, staged)
	await(ctx, t, "lesson 17 is done", part("further")+`.querySelector('.done')?.textContent.startsWith('17. ')`)
	evaluate[bool](ctx, t, `(localStorage.clear(), true)`)
}
