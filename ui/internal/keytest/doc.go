// Package keytest turns the names of keys into keypresses. Only tests import it.
package keytest
