// Package parsers collects the fuzz targets for user-supplied files in a single test binary.
// Targets that need unexported names are in their parser's own package instead.
package parsers
