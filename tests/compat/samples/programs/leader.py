"""Its name is that of a target, so it is called app."""
import line  # noqa: F401
