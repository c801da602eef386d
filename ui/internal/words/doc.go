// Package words formats individual values for display, such as numbers, ages, brokers and
// command-line flags. It also shortens long topic names to fit the screen.
package words
