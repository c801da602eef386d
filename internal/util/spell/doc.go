// Package spell suggests corrections for misspelled names, such as topics, configs and flags.
// Callers phrase the suggestion themselves and must never substitute it for the user's input.
package spell
