// Package system provides helpers that make tests portable across Linux, macOS and Windows. A test
// may be skipped only because the operating system lacks a feature, and must say which one.
package system
