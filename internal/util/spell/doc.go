// Package spell finds the names that somebody may have meant: topics, settings, flags. The caller
// words the suggestion, and never takes it for what was typed.
package spell
