// Package parsers has the fuzz targets for the files that users give, in one test binary. Those that
// need more than a package's exported names are beside their parsers.
package parsers
