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

// fileNamePattern is what ZooKeeper calls its files. Only the name says which transaction a snapshot is of.
var fileNamePattern = regexp.MustCompile(`^(log|snapshot)\.([0-9a-fA-F]{1,16})(?:\.(?:gz|snappy|bz2|zst|zip|xz|lz4))?$`)

// listFor is where a file with this path belongs, or nil.
func (d *Dir) listFor(path string) (list *[]file, zxid int64) {
	name := fileNamePattern.FindStringSubmatch(filepath.Base(path))
	if name == nil {
		return nil, 0
	}
	switch zxid, err := strconv.ParseInt(name[2], 16, 64); {
	case err != nil:
		return nil, 0
	case name[1] == "log":
		return &d.logs, zxid
	default:
		return &d.snapshots, zxid
	}
}

// addSource adds the files in a source. A data directory is not searched any further: it may have backups.
func (d *Dir) addSource(s userfile.Source) error {
	before := len(d.logs) + len(d.snapshots)
	if s.IsDir() {
		for _, dir := range []string{s.Name, filepath.Join(s.Name, "version-2")} {
			if err := d.addDirectory(s, dir); err != nil {
				return err
			}
		}
	}
	if len(d.logs)+len(d.snapshots) > before {
		return nil
	}
	return userfile.Walk(s, func(f *userfile.File) error {
		list, zxid := d.listFor(f.Name)
		switch {
		case list != nil:
			kept, err := f.Keep()
			*list = append(*list, file{f.Name, zxid, kept})
			return withFileName(s, f, err)
		case f.Format == userfile.ZooKeeperData:
			return withFileName(s, f, errors.New("it is ZooKeeper's, but has lost its name, such as snapshot.5f3 or log.5f4; give the directory with the files as ZooKeeper named them"))
		case f.Format != userfile.Link: // the newest log may be in it
			return withFileName(s, f, f.Unreadable())
		}
		return nil
	})
}

// withFileName names the file, unless it is the source itself.
func withFileName(s userfile.Source, f *userfile.File, err error) error {
	if err == nil || f.Name == s.Name {
		return err
	}
	return fmt.Errorf("%s: %w", strings.TrimLeft(strings.TrimPrefix(f.Name, s.Name), `/\`), err)
}

func (d *Dir) addDirectory(in userfile.Source, dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if list, zxid := d.listFor(path); list != nil && !e.IsDir() {
			source, _ := in.Beside(path)
			*list = append(*list, file{path, zxid, source})
		}
	}
	return nil
}

// checkSingleServer refuses a mix of servers: their logs may differ. Snapshots may be in each place that was named.
func (d *Dir) checkSingleServer(places int) error {
	dirs := foldersOf(d.logs)
	if len(dirs) <= 1 {
		if dirs = foldersOf(d.snapshots); len(dirs) <= places {
			return nil
		}
	}
	return fmt.Errorf("there is data in both %s and %s; name the directories of one server only", dirs[0], dirs[1])
}

func foldersOf(files []file) []string {
	var dirs []string
	for _, f := range files {
		dir := filepath.Dir(f.path)
		if fileNamePattern.MatchString(filepath.Base(dir)) { // log.1.zip/log.1
			dir = filepath.Dir(dir)
		}
		dirs = append(dirs, dir)
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// sortAndDeduplicate sorts files by zxid. If somebody has packed a file and kept it, one is enough.
func sortAndDeduplicate(files []file) []file {
	slices.SortFunc(files, func(a, b file) int { return cmp.Or(cmp.Compare(a.zxid, b.zxid), strings.Compare(a.path, b.path)) })
	return slices.CompactFunc(files, func(a, b file) bool { return a.zxid == b.zxid })
}
