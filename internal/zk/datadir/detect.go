package datadir

import (
	"io/fs"
	"os"
	"path/filepath"

	"kstate/internal/util/limit"
)

// Detect returns the path of something in or below dir that a ZooKeeper server has written, or "" if
// there is nothing. It goes by names alone, so it also finds data that the user may not read.
func Detect(dir string) (found string) {
	var visited int64
	_ = fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, err error) error {
		visited++
		switch {
		case err != nil:
			return nil // the rest may still be readable
		case entry.Name() == versionDirectory || fileNamePattern.MatchString(entry.Name()):
			found = filepath.Join(dir, filepath.FromSlash(path))
			return fs.SkipAll
		case visited > limit.Files.Max:
			return fs.SkipAll // Open wouldn't search any further either
		}
		return nil
	})
	return found
}
