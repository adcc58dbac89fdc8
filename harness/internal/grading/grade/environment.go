package grade

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gossiprpc/harness/internal/grading/check"
)

// userName is the name of the user that runs submissions.
const userName = "student"

// passedOn matches the teacher's variables that submissions may see: language, time zone, and where
// programs and packages are.
var passedOn = regexp.MustCompile(`^(PATH|LANG|LC_\w+|TZ|GOSSIPRPC_\w+|` +
	`VIRTUAL_ENV|PYTHONPATH|PYTHONUSERBASE|GEM_HOME|GEM_PATH|RUBYLIB|NODE_PATH|JAVA_HOME|CLASSPATH)=`)

// environment returns the variables of a submission.
func (j gradingRequest) environment() []string {
	kept := slices.DeleteFunc(os.Environ(), func(v string) bool { return !passedOn.MatchString(v) })
	path := filepath.SplitList(os.Getenv("PATH"))
	for i, folder := range path {
		if target, err := filepath.EvalSymlinks(folder); err == nil && strings.HasPrefix(folder, "/run/") {
			path[i] = target // NixOS links to all programs from this covered folder
		}
	}
	return append(kept, "PATH="+strings.Join(path, string(filepath.ListSeparator)),
		"HOME="+j.home(), "USER="+userName, "LOGNAME="+userName)
}

// explain replaces the hint for a failed step if the program's last words point to something in which
// grade differs from check.
func (j gradingRequest) explain(e *check.Explanation) {
	says := func(pattern string) bool {
		return regexp.MustCompile("(?im)" + pattern).MatchString(e.Came + "\n" + e.Output)
	}
	switch {
	case strings.HasPrefix(e.Hint, check.TooMuchOutput):
	case says(`file too large|file size limit exceeded`):
		e.Hint = fmt.Sprintf("No file of a submission may grow beyond %d MB.", maxFile>>20)
	case says(`cannot fork|fork: |can't (start new|create) thread`):
		e.Hint = fmt.Sprintf("A submission may have %d processes and threads (--processes).", j.Limits.Processes)
	case says(`getpwuid|cannot find name for user|can't find user`):
		e.Hint = "The program asks for its user, who has no entry in /etc/passwd without isolation. $USER has a name."
	case says(`no module named|cannot load such file|cannot find module|exit status 12[67]`):
		e.Hint = "A package or a program is missing. Submissions have a home of their own, " +
			"so install it for all users, or in a virtual environment in PATH that all can read."
		if program := j.closedProgram(); program != "" {
			e.Hint += " They cannot read your " + program + "."
		}
	}
}

// closedProgram returns a program of the command that the teacher has, but that the submission cannot read.
func (j gradingRequest) closedProgram() string {
	for word := range strings.FieldsSeq(j.Command) {
		if path, err := exec.LookPath(word); err == nil && !j.reaches(filepath.Dir(path)) {
			return path
		}
	}
	return ""
}

// reaches reports whether the submission can enter a folder that the teacher can enter.
func (j gradingRequest) reaches(folder string) bool {
	for ; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		info, err := os.Stat(folder)
		closed := err != nil || j.User != 0 && info.Mode()&0o001 == 0
		if closed || j.Isolation == ownFolders && slices.Contains(covered, folder) {
			return false
		}
	}
	return true
}
