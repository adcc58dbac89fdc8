package replay_test

import (
	"archive/zip"
	"bytes"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/testfile"
)

// The runs of each earlier release are in testdata/COMMIT.zip, and must never change. To store those of a new release,
// check out its commit, and copy the folders of some short runs into a folder that is named after the commit. Leave out
// the logs. Each run needs a verdict on node4. Then run:
//
//	go test ./harness/internal/replay -run TestArchives -store /path/to/COMMIT
var store = flag.String("store", "", "store the runs in this folder, which is named after the commit that has made them")

// storedRun unpacks a run such as 8d4defb/revive-brr-4, and returns its folder.
func storedRun(t *testing.T, name string) string {
	t.Helper()
	commit, _, _ := strings.Cut(name, "/")
	return filepath.Join(testfile.Unzip(t, "testdata/"+commit+".zip"), name)
}

// TestArchives checks that the bytes of each archive depend only on the names and contents of its files.
func TestArchives(t *testing.T) {
	if *store != "" {
		storeRelease(t, *store)
	}
	unpacked := testfile.Unzip(t, "testdata/*.zip")
	releases, err := os.ReadDir(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	for _, release := range releases {
		archive := filepath.Join("testdata", release.Name()+".zip")
		if !bytes.Equal(testfile.Read(t, archive), pack(t, filepath.Join(unpacked, release.Name()))) {
			t.Errorf("%s differs from what -store makes of its files", archive)
		}
	}
}

// storeRelease writes the archive of the runs in a folder. It adds today's answers to each run, which later releases
// must repeat.
func storeRelease(t *testing.T, folder string) {
	t.Helper()
	archive := filepath.Join("testdata", filepath.Base(folder)+".zip")
	if _, err := os.Stat(archive); err == nil {
		t.Fatalf("%s exists, and must not change", archive)
	}
	folder = testfile.Copy(t, folder)
	records, err := filepath.Glob(filepath.Join(folder, "*", "records"))
	if err != nil || len(records) == 0 {
		t.Fatalf("no subfolder has a run with records: %v", err)
	}
	for _, path := range records {
		run := filepath.Dir(path)
		testfile.Write(t, filepath.Join(run, "answers.txt"), answers(t, run))
	}
	testfile.Write(t, archive, pack(t, folder))
}

// pack returns the archive of a folder. It has no times and no compression, so that each version of Go writes the same
// bytes. Git compresses it.
func pack(t *testing.T, folder string) []byte {
	t.Helper()
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	err := fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		file, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
		if err != nil {
			return err
		}
		_, err = file.Write(testfile.Read(t, filepath.Join(folder, name)))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}
