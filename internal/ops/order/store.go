package order

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"kstate/internal/config"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// For returns the File in which to save the replica order before a change, but doesn't write it.
// The what argument names the change. If path is empty, For picks a file in config.StateDir.
//
// If the previous run of the same change didn't finish and is still partly in effect in v, For
// reuses that run's file.
func For(path, clusterID, what string, v *model.View) (*File, error) {
	last := Last(path, clusterID, what)
	unfinished := last != nil && !last.Finished
	switch {
	case unfinished && leaders.InEffect(v, last.Order):
		return last, nil
	case path == "":
		return newInStateDir(clusterID, what)
	case unfinished: // it has been restored, or has changed nothing
		return &File{Path: path, ClusterID: clusterID, exists: true}, nil
	}
	if _, err := os.Lstat(path); err != nil { // Save reports any other cause than that it is missing
		return &File{Path: path, ClusterID: clusterID}, nil
	}
	return nil, fmt.Errorf("%s exists, and kstate does not overwrite it: give another file to --save", path)
}

// Last returns the file saved by the previous run of a change, or nil if there is none. The what argument
// names the change. Last reads the file at path, or searches config.StateDir if path is empty.
func Last(path, clusterID, what string) *File {
	if userfile.IsSpecial(path) { // reading a pipe would wait forever
		return nil
	}
	paths := []string{path}
	if path == "" {
		paths = inStateDir(clusterID, fileName(what)+"-")
	}
	for _, path := range paths {
		if f, err := Open(path); err == nil && f.ClusterID == clusterID && f.Order.What == what {
			return f
		}
	}
	return nil
}

// maxLinked is how many orders Newest reads. Each can list most partitions of the cluster.
const maxLinked = 10

// Newest returns the cluster's most recently saved replica order in config.StateDir, or nil if
// there is none or it can't be read. The result's Earlier field links to older orders.
func Newest(clusterID string) (newest *model.SavedOrder) {
	paths, link := inStateDir(clusterID, ""), &newest
	for _, path := range paths[:min(len(paths), maxLinked)] {
		f, err := Open(path)
		if err != nil || f.ClusterID != clusterID {
			break
		}
		*link = f.Order
		link = &f.Order.Earlier
	}
	return newest
}

// NewestPath returns the path of the file that Newest reads first, or "" if there is none.
func NewestPath(clusterID string) string {
	if paths := inStateDir(clusterID, ""); len(paths) > 0 {
		return paths[0]
	}
	return ""
}

// nameEnding is the layout of the time with which the name of a file in config.StateDir ends.
const nameEnding = "20060102-150405.json"

func dirOf(clusterID string) (string, error) {
	dir, err := config.StateDir()
	return filepath.Join(dir, "orders", cmp.Or(fileName(clusterID), "cluster")), err
}

// inStateDir lists a cluster's files whose names have a prefix, the newest first.
func inStateDir(clusterID, prefix string) (paths []string) {
	dir, err := dirOf(clusterID)
	if err != nil {
		return nil
	}
	entries, _ := os.ReadDir(dir) // Save reports what is wrong with it
	for _, e := range entries {
		if _, err := time.Parse(nameEnding, ending(e.Name())); err == nil && strings.HasPrefix(e.Name(), prefix) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	slices.SortFunc(paths, func(a, b string) int { return strings.Compare(ending(b), ending(a)) })
	return paths
}

func ending(name string) string { return name[max(0, len(name)-len(nameEnding)):] }

const elsewhere = config.StateDirHint + ", or pass --save FILE"

// newInStateDir takes a time that no other file of the cluster has, so that the newest is known.
func newInStateDir(clusterID, what string) (*File, error) {
	dir, err := dirOf(clusterID)
	if err != nil {
		return nil, fmt.Errorf("there is no home directory for the earlier order: %w; %s", err, elsewhere)
	}
	at := time.Now().UTC()
	if paths := inStateDir(clusterID, ""); len(paths) > 0 {
		if newest, _ := time.Parse(nameEnding, ending(paths[0])); at.Before(newest.Add(time.Second)) {
			at = newest.Add(time.Second)
		}
	}
	return &File{Path: filepath.Join(dir, fileName(what)+"-"+at.Format(nameEnding)), ClusterID: clusterID}, nil
}

var unsafeInNames = regexp.MustCompile(`[^A-Za-z0-9_]+`)

func fileName(text string) string {
	const longest = 100
	name := strings.Trim(unsafeInNames.ReplaceAllString(text, "-"), "-")
	return name[:min(len(name), longest)]
}

// Save writes order to the file. It fails if something else has created the file since the call to For.
func (f *File) Save(order model.SavedOrder) error {
	if f.Order == nil {
		f.SavedAt = time.Now().UTC().Format(time.RFC3339)
	}
	order.File = f.Path
	if f.Order = &order; f.exists {
		return f.replace()
	}
	err := f.create()
	if dir, _ := dirOf(f.ClusterID); err != nil && dir == filepath.Dir(f.Path) {
		return fmt.Errorf("%w; %s", err, elsewhere)
	}
	return err
}

func (f *File) create() error {
	if err := os.MkdirAll(filepath.Dir(f.Path), 0o700); err != nil {
		return err
	}
	out, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) // reserves the name
	if err != nil {
		return err
	}
	if err := cmp.Or(out.Close(), f.replace()); err != nil {
		return errors.Join(err, os.Remove(f.Path))
	}
	f.exists = true
	return nil
}

// Finish records in the file that the change has completed.
func (f *File) Finish() error {
	f.Finished = true
	if err := f.replace(); err != nil {
		return fmt.Errorf("the change has finished, but that could not be recorded in %w", err)
	}
	return nil
}

// replace leaves the old content or the new one, whenever the process ends.
func (f *File) replace() error {
	data, err := f.encode()
	if err != nil {
		return err
	}
	if err := userfile.WriteFile(f.Path, data); err != nil {
		return fmt.Errorf("%s: %w", f.Path, err)
	}
	return nil
}
