// Package supply examines what the programs are made of. It lists their modules with the
// licences, writes a bill of materials, and checks that two builds give the same bytes.
package supply

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Allowed are the SPDX names of the licences that modules in the programs may have. All of
// them permit distribution as a part of the programs, with the licence's text. AllowedBeside are
// further licences for modules that only tests use, and that are not distributed.
var (
	Allowed       = []string{"Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "CC-BY-4.0", "FTL", "ISC", "MIT", "OFL-1.1"}
	AllowedBeside = []string{"MPL-2.0"}
)

// ErrLicence is wrapped if a module has no allowed licence.
var ErrLicence = errors.New("licence not allowed")

// phrases identify licences. The first entry whose phrases are all in a text is the text's
// licence.
var phrases = []struct {
	name string
	all  []string
}{
	{"Apache-2.0", []string{"apache license", "version 2.0", "terms and conditions for use, reproduction"}},
	{"FTL", []string{"your choice of exactly one of the following two licenses: * the freetype license"}},
	{"OFL-1.1", []string{"sil open font license", "version 1.1"}},
	{"CC-BY-4.0", []string{"creative commons attribution 4.0 international"}},
	{"MPL-2.0", []string{"mozilla public license", "2.0"}},
	{"AGPL-3.0", []string{"gnu affero general public license"}},
	{"LGPL", []string{"gnu lesser general public license"}},
	{"GPL", []string{"gnu general public license"}},
	{"BSD-3-Clause", []string{
		"redistribution and use in source and binary forms",
		"endorse or promote products derived from this software",
	}},
	{"BSD-2-Clause", []string{"redistribution and use in source and binary forms", "in binary form must reproduce"}},
	{"MIT", []string{
		"permission is hereby granted, free of charge, to any person obtaining a copy",
		"the above copyright notice and this permission notice",
	}},
	{"ISC", []string{"permission to use, copy, modify, and/or distribute this software for any purpose with or without fee"}},
}

// Classify returns the SPDX name of a licence's text, or "" if the licence is unknown.
func Classify(text string) string {
	plain := strings.ToLower(strings.Join(strings.Fields(text), " "))
	for _, p := range phrases {
		if !slices.ContainsFunc(p.all, func(phrase string) bool { return !strings.Contains(plain, phrase) }) {
			return p.name
		}
	}
	return ""
}

// licenceFile is a file with a licence or a notice.
type licenceFile struct{ path, text string }

// filesOf reads the files in a module's top folder whose names begin with one of these. There must be one at least.
func filesOf(dir string, beginnings ...string) ([]licenceFile, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var files []licenceFile
	for _, e := range entries {
		upper, path := strings.ToUpper(e.Name()), filepath.Join(dir, e.Name())
		named := slices.ContainsFunc(beginnings, func(b string) bool { return strings.HasPrefix(upper, b) })
		if !named || !e.Type().IsRegular() || strings.HasSuffix(upper, ".DOCS") { // documentation is not compiled
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		files = append(files, licenceFile{path, string(text)})
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("%w: there is no licence file in %s", ErrLicence, dir)
	}
	return files, nil
}

// licenceOf returns the licences of a module, from the files in its top folder.
func licenceOf(dir string) (names []string, err error) {
	files, err := filesOf(dir, "LICENSE", "LICENCE", "COPYING")
	for _, f := range files {
		name := Classify(f.text)
		if name == "" {
			return nil, fmt.Errorf("%w: the text of %s is unknown", ErrLicence, f.path)
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names), err
}
