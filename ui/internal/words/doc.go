// Package words formats single values for the screen: numbers, ages, brokers, commands, and names that must be shortened.
package words
