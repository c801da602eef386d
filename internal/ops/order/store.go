package order

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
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
	"kstate/model/command"
)

// For returns the File in which to save the replica order before a change, but doesn't write it.
// The what argument names the change. If path is empty, For picks a file in config.StateDir.
//
// If the previous run of the same change didn't finish and is still partly in effect in v, For
// reuses that run's file.
func For(path, clusterID, what string, v *model.View) (*File, error) {
	last := Last(path, clusterID, what)
	unfinished := last != nil && !last.Order.Finished
	switch {
	case unfinished && leaders.InEffect(v, last.Order):
		return last, nil
	case path == "":
		return newDefaultFile(clusterID, what)
	case unfinished: // that run was undone or changed nothing, so its file may be overwritten
		return &File{Path: path, ClusterID: clusterID, exists: true}, nil
	}

	// The error normally means that the file is missing. Save reports any other cause.
	if _, err := os.Lstat(path); err != nil {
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
		paths = listSavedPaths(clusterID, safeName(what)+"-")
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
func Newest(clusterID string) *command.SavedOrder {
	paths := listSavedPaths(clusterID, "")
	var newest, oldest *command.SavedOrder
	for _, path := range paths[:min(len(paths), maxLinked)] {
		f, err := Open(path)
		if err != nil || f.ClusterID != clusterID {
			break
		}
		if newest == nil {
			newest = f.Order
		} else {
			oldest.Earlier = f.Order
		}
		oldest = f.Order
	}
	return newest
}

// A Version identifies the content of a file without reading it.
type Version struct {
	path  string
	bytes int64 // changes when the run finishes, which a coarse modification time may not show
}

// NewestVersion returns the Version of the file that Newest reads first. It is zero if there is none.
func NewestVersion(clusterID string) Version {
	paths := listSavedPaths(clusterID, "")
	if len(paths) == 0 {
		return Version{}
	}

	info, err := os.Stat(paths[0])
	if err != nil {
		return Version{}
	}
	return Version{path: paths[0], bytes: info.Size()}
}

// suffixLayout is the time layout for the end of a file's name in config.StateDir. The whole path
// there is orders/CLUSTER/WHAT-20060102-150405.json, so the suffixes sort by time.
const suffixLayout = "20060102-150405.json"

// clusterDir returns the directory for a cluster's files in config.StateDir.
func clusterDir(clusterID string) (string, error) {
	dir, err := config.StateDir()
	return filepath.Join(dir, "orders", cmp.Or(safeName(clusterID), "cluster")), err
}

// listSavedPaths returns the paths of a cluster's files whose names start with prefix, newest first.
func listSavedPaths(clusterID, prefix string) (paths []string) {
	dir, err := clusterDir(clusterID)
	if err != nil {
		return nil
	}

	entries, _ := os.ReadDir(dir) // Save reports any problem with the directory
	for _, e := range entries {
		if _, err := time.Parse(suffixLayout, timeSuffix(e.Name())); err == nil && strings.HasPrefix(e.Name(), prefix) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	slices.SortFunc(paths, func(a, b string) int { return strings.Compare(timeSuffix(b), timeSuffix(a)) })
	return paths
}

// timeSuffix returns the part of a name or path that should match suffixLayout.
func timeSuffix(name string) string { return name[max(0, len(name)-len(suffixLayout)):] }

// saveElsewhereHint is added to errors about config.StateDir.
const saveElsewhereHint = config.StateDirHint + ", or pass --save FILE if the command has that flag"

// newDefaultFile returns a File with a new path in config.StateDir.
func newDefaultFile(clusterID, what string) (*File, error) {
	dir, err := clusterDir(clusterID)
	if err != nil {
		return nil, fmt.Errorf("there is no home directory for the earlier order: %w; %s", err, saveElsewhereHint)
	}

	// The names show which file is the newest, so the time must be later than in all existing ones.
	at := time.Now().UTC()
	if paths := listSavedPaths(clusterID, ""); len(paths) > 0 {
		newest, _ := time.Parse(suffixLayout, timeSuffix(paths[0]))
		if earliest := newest.Add(time.Second); at.Before(earliest) {
			at = earliest
		}
	}

	name := safeName(what) + "-" + at.Format(suffixLayout)
	return &File{Path: filepath.Join(dir, name), ClusterID: clusterID, hasDefaultPath: true}, nil
}

var unsafeInNames = regexp.MustCompile(`[^A-Za-z0-9_]+`)

// safeName makes text safe for use in a file's name. For example, "drain 1,2" becomes "drain-1-2".
func safeName(text string) string {
	const longest = 100
	name := strings.Trim(unsafeInNames.ReplaceAllString(text, "-"), "-")
	return name[:min(len(name), longest)]
}

// Save writes order to the file. If something else has created the file since the call to For, Save fails,
// unless For chose the path. It then changes f.Path to a new one.
func (f *File) Save(order command.SavedOrder) error {
	if f.Order == nil {
		f.SavedAt = time.Now().UTC().Format(time.RFC3339)
	}
	order.File = f.Path
	f.Order = &order
	if f.exists {
		return f.replace()
	}

	err := f.create()
	for tries := 1; f.hasDefaultPath && errors.Is(err, fs.ErrExist) && tries < maxPathTries; tries++ {
		err = f.createElsewhere()
	}

	stateDir, _ := clusterDir(f.ClusterID)
	if err != nil && filepath.Dir(f.Path) == stateDir {
		return fmt.Errorf("%w; %s", err, saveElsewhereHint)
	}
	return err
}

// maxPathTries is how many default paths Save tries. Runs that are planned in the same second pick the same one.
const maxPathTries = 10

// createElsewhere is like create, but first picks a new default path.
func (f *File) createElsewhere() error {
	other, err := newDefaultFile(f.ClusterID, f.Order.What)
	if err != nil {
		return err
	}
	f.Path = other.Path
	f.Order.File = other.Path
	return f.create()
}

// create writes the file for the first time. It fails if the file exists.
func (f *File) create() error {
	if err := os.MkdirAll(filepath.Dir(f.Path), 0o700); err != nil {
		return err
	}

	// Reserve the name with an empty file, and then replace that atomically.
	empty, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	closeErr := empty.Close()
	writeErr := f.replace()
	if err := cmp.Or(closeErr, writeErr); err != nil {
		return errors.Join(err, os.Remove(f.Path))
	}

	f.exists = true
	return nil
}

// Finish records in the file that the change has completed.
func (f *File) Finish() error {
	f.Order = f.Order.AsFinished()
	if err := f.replace(); err != nil {
		return fmt.Errorf("the change has finished, but that could not be recorded in %w", err)
	}
	return nil
}

// replace overwrites the file atomically, so that a crash leaves either the old or the new content.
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
