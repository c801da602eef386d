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
	"kstate/model"
)

// For finds the file for a change, without writing it: the one of an interrupted run of the same change, or else
// a new one. Without a path, it is in config.StateDir.
func For(path, clusterID, what string) (*File, error) {
	if path == "" {
		return inStateDir(clusterID, what)
	}
	f, err := Open(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return &File{Path: path, ClusterID: clusterID}, nil
	case err == nil && f.continues(clusterID, what):
		return f, nil
	}
	return nil, fmt.Errorf("%s exists, and kstate does not overwrite it: give another file to --save", path)
}

func (f *File) continues(clusterID, what string) bool {
	return !f.Finished && f.ClusterID == clusterID && f.Order.What == what
}

func inStateDir(clusterID, what string) (*File, error) {
	dir, err := config.StateDir()
	if err != nil {
		return nil, fmt.Errorf("there is no home directory for the earlier order: %w; give --save FILE", err)
	}
	dir = filepath.Join(dir, "orders", cmp.Or(fileName(clusterID), "cluster"))
	prefix := fileName(what) + "-"
	entries, _ := os.ReadDir(dir) // Save reports what is wrong with it
	for _, e := range slices.Backward(entries) {
		if !strings.HasPrefix(e.Name(), prefix) || !strings.HasSuffix(e.Name(), ".json") {
			continue
		}
		f, err := Open(filepath.Join(dir, e.Name()))
		if err != nil || f.Order.What != what {
			continue
		}
		if f.continues(clusterID, what) {
			return f, nil
		}
		break // only the last run can be continued
	}
	for at := time.Now().UTC(); ; at = at.Add(time.Second) {
		path := filepath.Join(dir, prefix+at.Format("20060102-150405")+".json")
		if _, err := os.Lstat(path); err != nil {
			return &File{Path: path, ClusterID: clusterID}, nil
		}
	}
}

var unsafeInNames = regexp.MustCompile(`[^A-Za-z0-9_]+`)

func fileName(text string) string {
	const longest = 100
	name := strings.Trim(unsafeInNames.ReplaceAllString(text, "-"), "-")
	return name[:min(len(name), longest)]
}

// Save puts an order on the disk. It fails if the file has appeared since For.
func (f *File) Save(order model.SavedOrder) error {
	isNew := f.Order == nil
	order.File = f.Path
	if f.Order = &order; !isNew {
		return f.replace()
	}
	f.SavedAt = time.Now().UTC().Format(time.RFC3339)
	if err := os.MkdirAll(filepath.Dir(f.Path), 0o700); err != nil {
		return err
	}
	out, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err := f.writeTo(out); err != nil {
		return errors.Join(err, os.Remove(f.Path))
	}
	f.syncDir()
	return nil
}

// Finish notes that the change is over.
func (f *File) Finish() error {
	f.Finished = true
	if err := f.replace(); err != nil {
		return fmt.Errorf("the change is over, but that could not be noted in %s: %w", f.Path, err)
	}
	return nil
}

// replace leaves the old content or the new one, whenever the process ends.
func (f *File) replace() error {
	out, err := os.CreateTemp(filepath.Dir(f.Path), ".order-*")
	if err != nil {
		return err
	}
	if err = f.writeTo(out); err == nil {
		err = os.Rename(out.Name(), f.Path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(out.Name()))
	}
	f.syncDir()
	return nil
}

func (f *File) writeTo(out *os.File) error {
	data, err := f.encode()
	if err == nil {
		_, err = out.Write(data)
	}
	return errors.Join(err, out.Sync(), out.Close())
}

// syncDir makes the name last, on the systems that can.
func (f *File) syncDir() {
	if dir, err := os.Open(filepath.Dir(f.Path)); err == nil {
		_ = dir.Sync()
		dir.Close()
	}
}
