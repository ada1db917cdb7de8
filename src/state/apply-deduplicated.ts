import { assertNever } from '../model/assert.js'
import { applyAccess } from './access/apply-access.js'
import type { ApplyContext } from './apply-context.js'
import type { CommandResult } from './command-result.js'
import { applyImageChange } from './image/apply-image.js'
import { applyChange } from './package/change.js'
import { applyOwnerChange } from './package/owner-change.js'
import { applyPackageChange } from './package/package-change.js'
import { applyRegister } from './package/register.js'
import { applyQuota } from './policy/quota.js'
import type { DeduplicatedCommand } from './request-table.js'

/** Applies a command, deduplicated by request id. */
export function applyDeduplicated(context: ApplyContext, command: DeduplicatedCommand): CommandResult {
  switch (command.type) {
    case 'register':
      return applyRegister(context, command)
    case 'yank':
    case 'unyank':
    case 'deprecate':
      return applyChange(context, command)
    case 'addOwner':
    case 'removeOwner':
    case 'transferOwnership':
      return applyOwnerChange(context, command)
    case 'setQuota':
      return applyQuota(context, command)
    case 'access':
      return applyAccess(context, command)
    case 'packageChange':
      return applyPackageChange(context, command)
    case 'imageChange':
      return applyImageChange(context, command)
    default:
      return assertNever(command, 'command')
  }
}
