//go:build real

package server

import "slices"

// These are the paths, data and ACLs from which TestRealDifferential builds random requests. A value
// that is listed several times is chosen more often. "@" stands for the root znode of the sequence.

var ordinaryPaths = []string{"@", "@/a", "@/a", "@/b", "@/c", "@/a/b", "@/a/c", "@/b/a", "@/a/b/c", "@/b/a/b"}

var unusualPaths = []string{
	// Slashes and dots.
	"", "/", "//", "@/", "@//a", "@/a/", "@/./a", "@/../a", "@/.", "@/a/..", "@/...",
	// Characters in and next to the ranges that ZooKeeper forbids.
	"@/\x00", "@/a\x00b", "@/\x01", "@/\x1f", "@/ ", "@/\x7f",
	"@/\u0085", "@/\u00e9", "@/\ue000", "@/\uf8ff", "@/\uf900", "@/\ufff0",
	// Relative paths, and paths that seldom exist.
	"@/none/a", "a", "a/b", "@/a-", "@/b/a/c/d",
	// Outside the sequence's root.
	"/zookeeper", "/zookeeper/config", "/zookeeper/quota", "/zookeeper/none", "/none",
}

// unusualWritePaths returns the unusual paths for writes.
func unusualWritePaths() []string {
	// A znode at one of these would remain after the sequence.
	paths := slices.DeleteFunc(slices.Clone(unusualPaths), func(path string) bool {
		return path == "/zookeeper/none" || path == "/none" || path == "//"
	})

	// Only writes use these, because the servers echo them differently (see surrogates and brokenText).
	return append(paths, "@/\U0001f600", "@/\xff")
}

var diffData = [][]byte{nil, {}, []byte("x"), []byte("data of a znode")}

var diffACLs = [][]ACL{
	OpenACL,
	OpenACL,
	OpenACL,

	// Restricted access. The clients may authenticate as u:p or v:p.
	aclOf(PermRead, "world", "anyone"),
	aclOf(PermAll&^PermRead, "world", "anyone"),
	aclOf(PermAll, "auth", ""),
	{{Perms: PermAll, Scheme: "auth", ID: "x"}, {Perms: PermRead, Scheme: "world", ID: "anyone"}},
	aclOf(PermAll, "digest", Digest("u:p")),
	aclOf(PermAll&^PermAdmin, "digest", Digest("u:p")),

	// Valid and invalid addresses.
	aclOf(PermAll, "ip", "127.0.0.1"),
	aclOf(PermAll, "ip", "127.0.0.1/8"),
	aclOf(PermAll, "ip", "10.0.0.0/33"),
	aclOf(PermAll, "ip", "10.0.0.0/8"),
	aclOf(PermAll, "ip", "1.2.3"),
	aclOf(PermAll, "ip", "01.2.3.4"),
	aclOf(PermAll, "ip", "127.0.0.1/"),
	aclOf(PermAll, "ip", ""),
	aclOf(PermAll, "ip", "300.0.0.1"),

	// Unusual schemes, IDs and permissions.
	aclOf(PermAll, "world", "nobody"),
	aclOf(PermAll, "none", "x"),
	aclOf(PermAll, "digest", "u"),
	aclOf(PermAll, "digest", "u:"),
	aclOf(PermAll, "digest", ":p"),
	aclOf(PermAll, "digest", "a:b:c"),
	aclOf(PermAll, "digest", "a:b:"),
	aclOf(PermAll, "digest", "::"),
	aclOf(PermAll, "", ""),
	aclOf(0, "world", "anyone"),
	aclOf(-1, "world", "anyone"),

	// No entries, a duplicate entry, and two users.
	{},
	{
		{Perms: PermRead, Scheme: "world", ID: "anyone"},
		{Perms: PermRead, Scheme: "world", ID: "anyone"},
		{Perms: PermAll, Scheme: "ip", ID: "127.0.0.1"},
	},
	{
		{Perms: PermRead, Scheme: "digest", ID: Digest("u:p")},
		{Perms: PermAdmin, Scheme: "digest", ID: Digest("v:p")},
	},
}
