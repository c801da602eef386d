package server

import (
	"strings"
)

// splitPath returns the parent's path and the last component. The parent of a top-level
// path is "/", and so is the parent of "/". ok is false if the path has no slash.
func splitPath(path string) (parent, name string, ok bool) {
	i := strings.LastIndexByte(path, '/')
	if i < 0 {
		return "", "", false
	}
	if i == 0 {
		return "/", path[1:], true
	}
	return path[:i], path[i+1:], true
}

func hasNUL(path string) bool { return strings.IndexByte(path, 0) >= 0 }

// protected reports whether a znode can never be deleted. zkCli relies on these.
func protected(path string) bool {
	switch path {
	case "/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota":
		return true
	}
	return false
}
