package outputs

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/recording"
	"gossiprpc/internal/spool"
)

func TestTheReaderEndsBeforeADeath(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		p := prepare(t, program)
		r, w := pipe(t)
		p.stdout = w
		p.start()
		_, err := r.Read(make([]byte, 1))
		check(t, err)
		check(t, r.Close())
		p.seesDeath()
		p.says(&p.log, "broken pipe")
		p.terminate()
		if n := strings.Count(p.log.String(), "broken pipe"); n != 1 {
			t.Errorf("%d warnings, want one:\n%s", n, &p.log)
		}
	}, node, monitor)
}

// The node itself starts with SIGPIPE ignored, as under systemd.
func TestHooksGetSIGPIPE(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		p := prepare(t, program, "--on-verdict", `sh -c 'kill -PIPE $$'; echo $? >status`)
		p.shell = "trap '' PIPE"
		p.start().seesDeath()
		p.await("the hook ends", func() bool { return p.read("status") != "" })
		if got, want := p.read("status"), fmt.Sprintln(128+int(syscall.SIGPIPE)); got != want {
			t.Errorf("a shell that got SIGPIPE has ended with %q, want %q", got, want)
		}
	}, node)
}

func TestHelpEndsQuietlyWithoutAReader(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		r, w := pipe(t)
		check(t, r.Close())
		var said strings.Builder
		help := exec.Command(prepare(t, program).path, "--help")
		help.Stdout, help.Stderr = w, &said
		if err := help.Run(); fmt.Sprint(err) != "signal: broken pipe" || said.Len() > 0 {
			t.Errorf("%v and %q, want a quiet end by SIGPIPE", err, &said)
		}
	}, node, monitor, provider)
}

// Each collect in a read-only folder logs a warning for the file. Each must arrive or be counted.
func TestDroppedLinesAreCounted(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		const collects = 5000
		p := prepare(t, program)
		protect(t, p.dir)
		r, w := filledPipe(t)
		p.stderr = w
		p.start().types(strings.Repeat("collect\n", collects))
		p.await("all files are tried", func() bool { return strings.Count(p.out.String(), "collect: ") == 2*collects })
		go func() { _, _ = io.Copy(&p.log, r) }() // until the test closes the pipe
		count := regexp.MustCompile(`dropped.* lines=(\d+)\n`)
		p.await("the log says how many lines it has dropped", func() bool { return count.MatchString(p.log.String()) })
		dropped, err := strconv.Atoi(count.FindStringSubmatch(p.log.String())[1])
		check(t, err)
		if kept := strings.Count(p.log.String(), "cannot write the file"); kept == 0 || kept+dropped != 2*collects {
			t.Errorf("%d lines kept and %d dropped, want %d in all", kept, dropped, 2*collects)
		}
		p.terminate()
	}, monitor)
}

// The command "timeout" sends its signal twice.
func TestASecondSignalDoesNotCutTheLogShort(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		p := prepare(t, program)
		_, p.stderr = filledPipe(t)
		p.start()
		for tick, limit := time.Tick(10*time.Millisecond), time.After(spool.Patience/4); ; {
			check(t, p.cmd.Process.Signal(syscall.SIGTERM))
			select {
			case <-tick:
			case <-limit:
				p.exits(0)
				return
			}
		}
	}, provider)
}

func TestASecondStartTouchesNothing(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		first := prepare(t, program, "--record", "flight.rec").start()
		first.await("the record begins", func() bool { return first.read("flight.rec") != "" })
		first.write("other.rec", earlier)
		for _, args := range [][]string{
			first.args,
			{"--record", "other.rec", "--port", strings.TrimPrefix(first.address, "127.0.0.1:")},
			{"--record", "other.rec", "--metrics", first.metrics},
		} {
			second := prepare(t, program, args...)
			second.dir = first.dir
			second.launch()
			second.exits(1)
			second.says(&second.log, "address already in use")
		}
		first.terminate()
		first.hasRecord("flight.rec", first.address, true)
		first.keeps("other.rec")
		if files, err := os.ReadDir(first.dir); len(files) != 2 {
			t.Errorf("the folder has %v, %v, want the two records", files, err)
		}
	}, node, monitor, provider)
}

func TestRestartsKeepTheLastRecords(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		const kept = 5
		dir := t.TempDir()
		var lives []*process
		for range kept + 2 {
			p := prepare(t, program, "--record", "flight.rec")
			p.dir = dir
			p.start().await("the record begins", func() bool { return strings.Contains(p.read("flight.rec"), p.address) })
			p.kill()
			lives = append(lives, p)
		}
		for age := 1; age <= kept; age++ {
			p := lives[len(lives)-1-age]
			p.hasRecord(fmt.Sprint("flight.rec.", age), p.address, false)
		}
		if files, err := os.ReadDir(dir); len(files) != kept+1 {
			t.Errorf("the folder has %v, %v, want %d records", files, err, kept+1)
		}
	}, node, monitor, provider)
}

// hasRecord checks that a file is an undamaged record of the process self, and whether it has a proper end.
func (p *process) hasRecord(file, self string, proper bool) {
	p.Helper()
	r, err := recording.NewReader(strings.NewReader(p.read(file)))
	if err != nil {
		p.Fatalf("%s: %v", file, err)
	}
	for err == nil {
		_, err = r.Next()
	}
	if !errors.Is(err, io.EOF) || string(r.Header.Self) != self || r.End().Proper != proper {
		p.Errorf("%s is of %s, and ends with %+v, %v; want a whole record of %s", file, r.Header.Self, r.End(), err, self)
	}
}

// The job prints more than a pipe holds: once after its hook has ended, and once after the node has ended.
func TestABackgroundJobRunsOn(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		p := prepare(t, program, "--log-level", "info", "--on-verdict", "[ $VERDICT = joined ] || nohup sh ./replace.sh &")
		p.write("replace.sh", `set -e
			for step in 1 2; do
				while [ ! -e go$step ]; do sleep 0.1; test -e replace.sh; done
				printf %0100000d 0
				echo >done$step
			done`)
		p.start().seesDeath()
		p.await("the hook has started the job", func() bool { return strings.Count(p.log.String(), "msg=--on-verdict") == 2 })
		for _, step := range []string{"1", "2"} {
			p.write("go"+step, "")
			p.await("the job has printed", func() bool { return p.read("done"+step) != "" })
			if step == "1" {
				p.terminate()
				p.ended = nil // await no longer needs the node
			}
		}
	}, node)
}

func TestAReadOnlyFolderIsReportedAtTheStart(t *testing.T) {
	atOnce(t, map[string]func(*testing.T){
		"read-only": func(t *testing.T) {
			p := prepare(t, monitor)
			protect(t, p.dir)
			p.start().terminate()
			p.warned("results.txt")
			p.warned("results.jsonl")
		},
		"writable files in a read-only folder": func(t *testing.T) {
			p := prepare(t, monitor)
			p.write("results.txt", earlier)
			p.write("results.jsonl", "")
			protect(t, p.dir)
			p.start().terminate()
			p.isQuiet(2)
		},
		"writable": func(t *testing.T) {
			p := prepare(t, monitor).start()
			p.terminate()
			p.isQuiet(0)
		},
	})
}

// isQuiet checks that the log has no warning, and the number of files in the working folder.
func (p *process) isQuiet(files int) {
	p.Helper()
	if found, err := filepath.Glob(p.file("*")); len(found) != files || strings.Contains(p.log.String(), "WARN") {
		p.Errorf("files %q, %v, want %d and no warning:\n%s", found, err, files, &p.log)
	}
}
