// Package statetree presents a controller's memory and the znodes as one tree of rows, and compares two moments of it.
//
// No row is stored: each is read from the frozen moments when somebody asks for it, and only neighbours are ever
// looked up. So a screen pays for the rows that it shows. Index and Find visit the whole tree, and therefore run
// in the background.
package statetree
