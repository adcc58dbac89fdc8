// Package server shows clusters to people. [Open] serves a page that shows finished runs, and [Export]
// writes such a page to a file. [Run] serves a page that shows and controls a running cluster.
//
// The pages are those of internal/viewer. They are served on loopback only.
package server

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/regularfile"
	"gossiprpc/internal/viewer"
)

// PageFile is the name of the page that Export writes to a run's folder.
const PageFile = "run.html"

// Export writes a page that shows a run to the run's folder, and returns the page's path. The page
// needs neither a server nor a network. If a flight record is damaged, the page shows the events
// before the damage, and Export returns an error too.
func Export(ctx context.Context, run string) (string, error) {
	name := PageFile
	folder := run
	if info, err := os.Stat(run); err == nil && !info.IsDir() {
		folder, name = filepath.Dir(run), filepath.Base(run)+".html"
	}
	story, err := replay.OpenStory(run)
	if err != nil {
		return "", err
	}
	var stream bytes.Buffer
	err = story.Write(ctx, &stream)
	if stream.Len() == 0 {
		return "", err
	}
	page, pageErr := selfContained(viewer.Assets(), [][]byte{stream.Bytes()}, []string{filepath.Base(folder)})
	if pageErr != nil {
		return "", pageErr
	}
	path := filepath.Join(folder, name)
	if e := regularfile.Replace(path, page); e != nil {
		return "", fmt.Errorf("export: %w", e)
	}
	return path, err
}

var (
	stylePlace   = regexp.MustCompile(`<link rel="stylesheet" href="(style\.css)">`)
	picturePlace = regexp.MustCompile(`<link rel="stylesheet" href="(picture\.css)">`)
	coursePlace  = regexp.MustCompile(`<link rel="stylesheet" href="(course\.css)">`)
	scriptPlace  = regexp.MustCompile(`<script type="module" src="([^"]+)"></script>`)
	headPlace    = regexp.MustCompile(`(<head>)`)
	bodyEnd      = regexp.MustCompile(`(</body>)`)
)

// selfContained returns a page that contains its styles, its scripts and the given streams.
func selfContained(assets fs.FS, streams [][]byte, names []string) ([]byte, error) {
	var c viewer.PageConfig
	var elements bytes.Buffer
	for i, s := range streams {
		id := fmt.Sprintf("record%d", i+1)
		c.Streams = append(c.Streams, viewer.Feed{Name: names[i], Element: id, Gzip: true})
		fmt.Fprintf(&elements, "<script type=\"application/x-ndjson\" id=%q>", id)
		if err := pack(&elements, s); err != nil {
			return nil, err
		}
		elements.WriteString("</script>\n")
	}
	c, err := withAuthors(c)
	if err != nil {
		return nil, err
	}
	page, err := viewer.Page(assets, c)
	if err != nil {
		return nil, err
	}
	// The nonce is random, so that no text of the run can contain it.
	return inlined(assets, page, elements.Bytes(), inlinePageStart{nonce: rand.Text(), begin: "import 'app.js';"})
}

// inlinePageStart says how a page starts that contains its scripts.
type inlinePageStart struct {
	nonce string // number that the policy requires of scripts and styles; modules have it from their importer
	begin string // the first script
	more  string // end of the policy's rule for scripts, and further rules
}

// inlined returns a page that contains its styles, its scripts and the given elements.
func inlined(assets fs.FS, page, elements []byte, how inlinePageStart) ([]byte, error) {
	modules, err := importMap(assets)
	if err != nil {
		return nil, err
	}
	page = bytes.Replace(page, viewer.Loader(), nil, 1) // the page has no files to lose
	nonce := how.nonce
	policy := `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'nonce-` + nonce +
		`'` + how.more + `; style-src 'nonce-` + nonce + `'; img-src data:; base-uri 'none'; form-action 'none'">`
	style := func(file string) (string, error) {
		text, err := fs.ReadFile(assets, file)
		return `<style nonce="` + nonce + "\">\n" + string(text) + "</style>", err
	}
	for _, part := range []struct {
		place *regexp.Regexp
		text  func(file string) (string, error)
	}{
		{stylePlace, style},
		{picturePlace, style},
		{coursePlace, style},
		{scriptPlace, func(string) (string, error) {
			return `<script type="importmap" nonce="` + nonce + `">` + modules + "</script>\n" +
				`<script type="module" nonce="` + nonce + `">` + how.begin + `</script>`, nil
		}},
		{headPlace, func(string) (string, error) { return "<head>\n" + policy, nil }},
		{bodyEnd, func(string) (string, error) { return string(elements) + "</body>", nil }},
	} {
		found := part.place.FindAllSubmatchIndex(page, -1)
		if len(found) != 1 {
			return nil, fmt.Errorf("export: index.html has %d places like %v, want 1", len(found), part.place)
		}
		at := found[0]
		text, err := part.text(string(page[at[2]:at[3]]))
		if err != nil {
			return nil, fmt.Errorf("export: %w", err)
		}
		page = slices.Concat(page[:at[0]], []byte(text), page[at[1]:])
	}
	return page, nil
}

// pack writes text in gzip and base64, because base64 needs no escaping in HTML.
func pack(w io.Writer, text []byte) error {
	encoded := base64.NewEncoder(base64.StdEncoding, w)
	z, err := gzip.NewWriterLevel(encoded, gzip.BestCompression)
	if err != nil {
		return err
	}
	_, err = z.Write(text)
	return errors.Join(err, z.Close(), encoded.Close())
}

// relative matches the end of an import such as: import { State } from './state.js';
var relative = regexp.MustCompile(`(?m)( from )'\./([\w-]+\.js)';$`)

// importMap returns an import map that contains all scripts of the page, each as a data URL under
// its file name. Scripts in data URLs cannot import each other by relative paths, so these become
// plain names.
func importMap(assets fs.FS) (string, error) {
	names, err := fs.Glob(assets, "*.js")
	if err != nil {
		return "", err
	}
	imports := map[string]string{}
	for _, name := range names {
		text, err := fs.ReadFile(assets, name)
		if err != nil {
			return "", fmt.Errorf("export: %w", err)
		}
		text = relative.ReplaceAll(text, []byte("$1'$2';"))
		imports[name] = "data:text/javascript;charset=utf-8;base64," + base64.StdEncoding.EncodeToString(text)
	}
	all, err := json.Marshal(map[string]any{"imports": imports}) // escapes <, > and &
	return string(all), err
}
