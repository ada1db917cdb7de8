// The thread that ends a process of the pool once its job is past its budget.
import { watchBudgets } from '../runtime/content/watchdog.js'

watchBudgets()
