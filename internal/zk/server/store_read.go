package server

import "kstate/internal/zk/znodes"

// The exported methods in this file read a Store without a connection. Those that end in W also set a
// one-time watch, as in go-zookeeper, unless the Watcher is nil.

// Get returns the data and Stat of the znode at path, or the code NoNode if it doesn't exist. Null
// data is returned as nil.
func (s *Store) Get(path string) ([]byte, Stat, Code) { return s.GetW(nil, path) }

// GetW is like Get. If the znode exists, it also sets a one-time data watch for w.
func (s *Store) GetW(w Watcher, path string) ([]byte, Stat, Code) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n, code := s.read(inProcess, path)
	if code != OK {
		return nil, Stat{}, code
	}
	code = s.addWatch(w, inProcess, path, bitDataOnce)
	return n.Data, statOf(n), code
}

// Exists returns the Stat of the znode at path, or the code NoNode if it doesn't exist.
func (s *Store) Exists(path string) (Stat, Code) { return s.ExistsW(nil, path) }

// ExistsW is like Exists. It also sets a one-time data watch for w, even if the znode
// does not exist.
func (s *Store) ExistsW(w Watcher, path string) (Stat, Code) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if hasNUL(path) {
		return Stat{}, BadArguments
	}
	n, code := s.read(inProcess, path)
	if code != OK && code != NoNode {
		return Stat{}, code
	}
	if watchCode := s.addWatch(w, inProcess, path, bitDataOnce); watchCode != OK {
		return Stat{}, watchCode
	}
	if n == nil {
		return Stat{}, code
	}
	return statOf(n), OK
}

// Children returns the sorted child names and the Stat of the znode at path.
func (s *Store) Children(path string) ([]string, Stat, Code) { return s.ChildrenW(nil, path) }

// ChildrenW is like Children. It also sets a one-time child watch for w.
func (s *Store) ChildrenW(w Watcher, path string) ([]string, Stat, Code) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n, code := s.read(inProcess, path)
	if code != OK {
		return nil, Stat{}, code
	}
	code = s.addWatch(w, inProcess, path, bitChildOnce)
	return n.Names(), statOf(n), code
}

// Walk calls visit for the znode at path and each of its descendants, stopping if visit returns
// false. Parents are visited before their children, and siblings in name order. The store is locked
// during the walk, so visit must not call it. Walk returns NoNode if path doesn't exist.
func (s *Store) Walk(path string, visit func(path string, data []byte, stat Stat) bool) Code {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, code := s.read(inProcess, path); code != OK {
		return code
	}
	s.content.Walk(path, func(path string, n *znodes.Node) bool { return visit(path, n.Data, statOf(n)) })
	return OK
}

// read returns the node at path if the caller may read it.
func (s *Store) read(c *caller, path string) (*znodes.Node, Code) {
	n := s.find(path)
	if n == nil {
		return nil, NoNode
	}
	if !s.may(c, n.ACL, PermRead) {
		return nil, NoAuth
	}
	return n, OK
}
