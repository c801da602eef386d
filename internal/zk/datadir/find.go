package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/userfile"
)

// This file finds the snapshots and logs in the directories and archives that the user has named.

// versionDirectory is where ZooKeeper keeps its files, within its dataDir and its dataLogDir.
const versionDirectory = "version-2"

// fileNamePattern matches names such as "log.5f4" and "snapshot.5f3.gz", and captures the kind and
// the zxid. Only the name says which transaction a snapshot belongs to.
var fileNamePattern = regexp.MustCompile(`^(log|snapshot)\.([0-9a-fA-F]{1,16})(?:\.(?:gz|snappy|bz2|zst|zip|xz|lz4))?$`)

// listFor returns the list to which a file belongs, d.logs or d.snapshots, and the zxid in its name.
// The list is nil if the name is not one of ZooKeeper's.
func (d *Dir) listFor(path string) (list *[]file, zxid int64) {
	match := fileNamePattern.FindStringSubmatch(filepath.Base(path))
	if match == nil {
		return nil, 0
	}
	kind, hexZxid := match[1], match[2]
	zxid, err := strconv.ParseInt(hexZxid, 16, 64)
	if err != nil {
		return nil, 0
	}

	if kind == "log" {
		return &d.logs, zxid
	}
	return &d.snapshots, zxid
}

// addSource adds the snapshots and logs in a source. If the source is itself a data directory, its
// other subdirectories are not searched, because they may hold backups.
func (d *Dir) addSource(s userfile.Source) error {
	if s.IsDir() {
		before := len(d.logs) + len(d.snapshots)
		for _, dir := range []string{s.Name, filepath.Join(s.Name, versionDirectory)} {
			if err := d.addDirectory(s, dir); err != nil {
				return err
			}
		}
		if len(d.logs)+len(d.snapshots) > before {
			return nil
		}
	}
	return userfile.Walk(s, func(f *userfile.File) error { return withFileName(s, f, d.addFile(f)) })
}

var errRenamedFile = errors.New("it is ZooKeeper's, but has lost its name, such as snapshot.5f3 or log.5f4; give the directory with the files as ZooKeeper named them")

// addFile adds f if it is a snapshot or log. It returns an error if skipping f could lose data.
func (d *Dir) addFile(f *userfile.File) error {
	list, zxid := d.listFor(f.Name)
	switch {
	case list != nil:
		source, err := f.Keep()
		*list = append(*list, file{path: f.Name, zxid: zxid, source: source})
		return err
	case f.Format == userfile.ZooKeeperData:
		return errRenamedFile
	case f.Format == userfile.Link:
		return nil
	}
	// A file that can't be read or unpacked may contain the newest log.
	return f.Unreadable()
}

// withFileName prefixes err with the file's path within the source, unless f is the source itself.
func withFileName(s userfile.Source, f *userfile.File, err error) error {
	if err == nil || f.Name == s.Name {
		return err
	}
	return fmt.Errorf("%s: %w", strings.TrimLeft(strings.TrimPrefix(f.Name, s.Name), `/\`), err)
}

// addDirectory adds the snapshots and logs that are directly in dir, which need not exist.
func (d *Dir) addDirectory(in userfile.Source, dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if list, zxid := d.listFor(path); list != nil && !e.IsDir() {
			source, _ := in.Beside(path)
			*list = append(*list, file{path: path, zxid: zxid, source: source})
		}
	}
	return nil
}

// checkSingleServer returns an error if the files seem to come from several servers, whose logs may
// differ. All logs must be in one folder, but there may be a folder of snapshots for each source.
func (d *Dir) checkSingleServer(sourceCount int) error {
	dirs := foldersOf(d.logs)
	if len(dirs) <= 1 {
		dirs = foldersOf(d.snapshots)
		if len(dirs) <= sourceCount {
			return nil
		}
	}
	return fmt.Errorf("there is data in both %s and %s; name the directories of one server only", dirs[0], dirs[1])
}

// foldersOf returns the distinct folders that hold the files, in sorted order.
func foldersOf(files []file) []string {
	var dirs []string
	for _, f := range files {
		dir := filepath.Dir(f.path)
		// An archive of a single file, as in "log.1.zip/log.1", doesn't count as a folder.
		if fileNamePattern.MatchString(filepath.Base(dir)) {
			dir = filepath.Dir(dir)
		}
		dirs = append(dirs, dir)
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// sortAndDeduplicate sorts files by zxid and keeps one for each, because a file may exist both
// compressed and uncompressed.
func sortAndDeduplicate(files []file) []file {
	slices.SortFunc(files, func(a, b file) int {
		return cmp.Or(cmp.Compare(a.zxid, b.zxid), strings.Compare(a.path, b.path))
	})
	return slices.CompactFunc(files, func(a, b file) bool { return a.zxid == b.zxid })
}
