package place

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strconv"
	"time"
)

// part is the maximum number of bytes that one shell command reads from a file.
const part = 1 << 20

// Path implements [Place].
func (s *Shell) Path(file string) string { return path.Join(s.folder, file) }

// Read implements [Place].
func (s *Shell) Read(ctx context.Context, file string) (content []byte, err error) {
	err = s.read(ctx, file, 0, func(b []byte) error {
		content = append(content, b...)
		return nil
	})
	return content, err
}

// Fetch implements [Place].
func (s *Shell) Fetch(ctx context.Context, file string) error {
	s.fetching.Lock()
	defer s.fetching.Unlock()
	return s.read(ctx, file, s.fetched[file], func(b []byte) error {
		f, err := appendTo(filepath.Join(s.Run, file))
		if err != nil {
			return err
		}
		n, err := f.Write(b)
		s.fetched[file] += n
		return errors.Join(err, f.Close())
	})
}

// Adopt makes a file at any path readable as a file of the shell's folder, by a link. The file need not exist yet.
// Fetch copies only what is appended to it from now on.
func (s *Shell) Adopt(ctx context.Context, file, from string) error {
	size, err := s.Ask(ctx, fmt.Sprintf("ln -s %[1]s %[2]s && if [[ -e %[1]s ]]; then wc -c <%[1]s; else echo 0; fi",
		quote(from), quote(s.Path(file))))
	if err != nil {
		return fmt.Errorf("link to %s: %w", from, err)
	}
	s.fetching.Lock()
	defer s.fetching.Unlock()
	if s.fetched[file], err = strconv.Atoi(string(bytes.TrimSpace(size))); err != nil {
		return fmt.Errorf("size of %s in %s: %w", from, s.Name, err)
	}
	return nil
}

// Follow implements [Place]. A background job watches for matching lines, and Follow fetches only after a match.
func (s *Shell) Follow(ctx context.Context, file, pattern string) error {
	s.following.Lock()
	defer s.following.Unlock()
	watcher := s.watchers[file]
	if watcher == nil {
		p, err := s.begin(ctx, nil, "watch", file, pattern)
		if err != nil {
			return fmt.Errorf("follow %s: %w", file, err)
		}
		watcher = p.In.(*shellJob)
		s.watchers[file] = watcher
	} else if !watcher.news.Swap(false) && !closed(watcher.ended) {
		return nil
	}
	err := s.Fetch(ctx, file)
	if err != nil {
		watcher.news.Store(true)
	}
	return err
}

// read passes the content of a file after an offset to take, part by part.
func (s *Shell) read(ctx context.Context, file string, offset int, take func([]byte) error) error {
	for ; ; offset += part {
		b, err := s.Ask(ctx, fmt.Sprintf("get %s %d %d", quote(file), offset, part))
		if len(b) > 0 {
			err = take(b)
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", file, err)
		}
		if len(b) < part {
			return nil
		}
	}
}

// Write implements [Place]. The content goes through the shell's input, because other users can read command lines.
func (s *Shell) Write(ctx context.Context, file string, content []byte, mode fs.FileMode) error {
	const slowest = 20_000 // bytes a second
	ctx, cancel := context.WithTimeout(ctx, answerLimit+time.Duration(len(content)/slowest)*time.Second)
	defer cancel()
	if _, err := s.ask(ctx, fmt.Sprintf("put %s %d %o", quote(file), len(content), mode), content); err != nil {
		return fmt.Errorf("write %s: %w", file, err)
	}
	return nil
}
