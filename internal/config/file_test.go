package config

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// readFields returns the settings that a program takes from the fields of a config file, or its error.
func readFields(t *testing.T, fields string) string {
	t.Helper()
	var flags struct {
		Config string
		Allow  string `placeholder:"CIDR,..."`
		Seeds  []string
		Label  map[string]string
		Fail   *time.Duration
	}
	var said strings.Builder
	if _, done := Parse(&flags, "x", "", []string{"--config", writeFile(t, "{"+fields+"}")}, &said, &said); done {
		return said.String()
	}
	return fmt.Sprintf("allow=%q seeds=%q label=%q fail=%v", flags.Allow, flags.Seeds, flags.Label, flags.Fail)
}

func TestListsAndDurations(t *testing.T) {
	for fields, want := range map[string]string{
		`"allow":"10.0.0.0/8,::1"`:      `allow="10.0.0.0/8,::1"`,
		`"allow":["10.0.0.0/8"," ::1"]`: `allow="10.0.0.0/8,::1"`,
		`"allow":[]`:                    `field "allow": an empty array would let everybody connect`,
		`"allow":[""]`:                  `field "allow": element 1 is empty`,
		`"seeds":"a:1,b:2"`:             `seeds=["a:1" "b:2"]`,
		`"seeds":["a:1","b:2"]`:         `seeds=["a:1" "b:2"]`,
		`"seeds":[]`:                    `seeds=[]`,
		`"seeds":["a:1",2]`:             `field "seeds": element 2: the number 2, want a text`,
		`"seeds":5`:                     `want an array such as ["a", "b"]`,
		`"label":"a=1;b=2"`:             `label=map["a":"1" "b":"2"]`,
		`"label":["a=1;2","b=3,4"]`:     `label=map["a":"1;2" "b":"3,4"]`,
		`"label":{"a":"1"}`:             `want an array such as ["name=value"]`,
		`"fail":" 30 s"`:                `fail=30s`,
		`"fail":30`:                     `field "fail": the number 30 has no unit: write "30s"`,
		`"fail":"1.5"`:                  `field "fail": the text "1.5" has no unit: write "1.5s"`,
	} {
		if got := readFields(t, fields); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", fields, got, want)
		}
	}
}
