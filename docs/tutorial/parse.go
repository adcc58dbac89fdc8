package tutorial

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"
)

// Parse reads the file of a lesson.
func Parse(file string, content []byte) (Lesson, error) {
	archive := txtar.Parse(content)
	l := Lesson{
		File: file, Name: strings.TrimSuffix(path.Base(file), ".txt"), Further: path.Dir(file) == ".",
		Variants: []Variant{{Script: strings.TrimSpace(string(archive.Comment)) + "\n"}},
	}
	texts := map[string]*string{"intro": &l.Intro, "question": &l.Question, "reason": &l.Reason, "more": &l.More}
	lists := map[string]func(key, value string) error{
		"lesson": l.set, "cues": l.addCue, "change": l.addControl, "claims": l.addClaim, "answers": l.addAnswer,
	}
	for _, section := range archive.Files {
		text := strings.TrimSpace(string(section.Data))
		if field, ok := texts[section.Name]; ok {
			*field = text
			continue
		}
		if section.Name == "play" {
			if len(l.Controls) > 0 {
				return l, errors.New("section play: want it before the section change")
			}
			l.Variants[0].Play = text + "\n"
			continue
		}
		add, ok := lists[section.Name]
		if !ok {
			return l, fmt.Errorf("section %q: want lesson, intro, question, cues, reason, play, change, more, "+
				"claims or answers", section.Name)
		}
		if err := readList(text, add); err != nil {
			return l, fmt.Errorf("%s: %w", section.Name, err)
		}
	}
	if slices.Contains([]string{l.Title, l.Show, l.Predict, l.Intro, l.Question, l.Reason}, "") ||
		len(l.Measures) == 0 || len(l.Cues) == 0 || len(l.Controls) == 0 || len(l.Controls) > 2 {
		return l, errors.New("want title, show, predict, measure, intro, question, cues, reason, and 1 or 2 changes")
	}
	return l, nil
}

// readList calls add for each line "key: value". An indented line continues the line before it.
func readList(text string, add func(key, value string) error) error {
	for line := range strings.Lines(strings.ReplaceAll(text, "\n  ", " ")) {
		line = strings.TrimSpace(line)
		key, value, ok := strings.Cut(line, ": ")
		if !ok {
			return fmt.Errorf("%q: want key: value", line)
		}
		if err := add(key, value); err != nil {
			return fmt.Errorf("%q: %w", line, err)
		}
	}
	return nil
}

func (l *Lesson) set(key, value string) error {
	switch key {
	case "title":
		l.Title = value
	case "show":
		l.Show = value
	case "predict":
		if most, err := strconv.Atoi(value); (err != nil || most < 1) && value != "nodes" && value != "highest" {
			return errors.New("want nodes, highest, or a whole number from 1")
		}
		l.Predict = value
	case "measure":
		l.Measures = append(l.Measures, value)
	default:
		return errors.New("want title, show, predict or measure")
	}
	return nil
}

func (l *Lesson) addCue(moment, text string) error {
	l.Cues = append(l.Cues, Cue{moment, text})
	return nil
}

var (
	choices     = regexp.MustCompile(`^(.*)\{(.+)\}(.*)$`)
	clusterLine = regexp.MustCompile(`(?m)^cluster .*\n`)
)

// addControl reads a line such as "T_fail, s: fail={5|10|20}s", and multiplies the variants. The script
// must contain one of the choices. A choice can have a label: "node1..node4 as 4".
func (l *Lesson) addControl(label, pattern string) error {
	parts := choices.FindStringSubmatch(pattern)
	if parts == nil {
		return errors.New("want choices in braces, such as fail={5|10}s")
	}
	c := Control{Label: label}
	var texts []string
	for choice := range strings.SplitSeq(parts[2], "|") {
		text, value, labelled := strings.Cut(choice, " as ")
		if !labelled {
			value = text
		}
		texts, c.Values = append(texts, parts[1]+text+parts[3]), append(c.Values, value)
	}
	own := slices.IndexFunc(texts, func(t string) bool { return words(t).MatchString(l.Variants[l.Played].Script) })
	if own < 0 {
		return errors.New("the script has none of these choices")
	}
	var all []Variant
	place := words(texts[own])
	if v := l.Variants[l.Played]; !place.MatchString(clusterLine.FindString(v.Script) + v.Play) {
		return fmt.Errorf("the control does nothing in the student's own cluster: want %q in the cluster line, "+
			"or in the section play", texts[own])
	}
	for _, v := range l.Variants {
		for i, text := range texts {
			all = append(all, Variant{
				Values: append(slices.Clone(v.Values), c.Values[i]), Answers: map[string][]float64{},
				Script: place.ReplaceAllString(v.Script, "${1}"+text+"${2}"),
				Play:   place.ReplaceAllString(v.Play, "${1}"+text+"${2}"),
			})
		}
	}
	l.Controls, l.Variants, l.Played = append(l.Controls, c), all, l.Played*len(texts)+own
	return nil
}

// words returns an expression that matches a text between white space.
func words(text string) *regexp.Regexp {
	return regexp.MustCompile(`(^|\s)` + regexp.QuoteMeta(text) + `(\s)`)
}

// Name returns the name of a variant in claims and answers.
func (v Variant) Name() string { return strings.Join(v.Values, " ") }

// addClaim reads a line such as "16 brr | found, s: 17 to 22".
func (l *Lesson) addClaim(key, span string) error {
	var c Claim
	c.Variants, c.Measure, _ = strings.Cut(key, " | ")
	if _, err := fmt.Sscanf(span, "%g to %g", &c.Least, &c.Most); err != nil {
		return fmt.Errorf("want a range such as 17 to 22: %w", err)
	}
	if !slices.ContainsFunc(l.Variants, c.Covers) {
		return fmt.Errorf("no such variant, want one such as %q, or *", l.Variants[0].Name())
	}
	l.Claims = append(l.Claims, c)
	return nil
}

// Covers reports whether the claim is about a variant. A malformed pattern covers none.
func (c Claim) Covers(v Variant) bool {
	ok, err := path.Match(c.Variants, v.Name())
	return ok && err == nil
}

// addAnswer reads a line such as "16 brr | found, s: 19.5 20.1". It skips answers of variants that no
// longer exist, so that a changed lesson can be read and measured again.
func (l *Lesson) addAnswer(key, values string) error {
	if key == "nodes" {
		l.Nodes = strings.Fields(values)
		return nil
	}
	name, measure, _ := strings.Cut(key, " | ")
	i := slices.IndexFunc(l.Variants, func(v Variant) bool { return v.Name() == name })
	if i < 0 {
		return nil
	}
	for field := range strings.FieldsSeq(values) {
		value, err := strconv.ParseFloat(field, 64)
		if err != nil {
			return err
		}
		l.Variants[i].Answers[measure] = append(l.Variants[i].Answers[measure], value)
	}
	return nil
}
